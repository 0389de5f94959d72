#!/bin/sh
# Applies guests.yaml. Kubernetes replaces the next pod once the previous one is ready, and so has passed its trial.
set -eu
cd "$(dirname "$0")"

# With a member down, replacing another would leave no majority.
kubectl wait --for=condition=Ready pod --selector=app=guests --timeout=0
kubectl apply -f guests.yaml
kubectl rollout status statefulset/guests --timeout=30m
