#!/bin/sh
# Writes secret.env, and the token for Prometheus to metrics-token. It does not overwrite them.
set -euC
umask 077

for name in CLUSTER_SECRET CLIENT_SECRET DSYS_ADMIN_TOKEN DSYS_METRICS_TOKEN; do
  value=$(openssl rand -hex 32)
  echo "$name=$value"
done > secret.env
sed -n 's/^DSYS_METRICS_TOKEN=//p' secret.env > metrics-token
