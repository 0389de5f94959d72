#!/bin/sh
# The first start. Members may create a cluster only while this script runs.
set -eu
cd "$(dirname "$0")"

# This fails if the secret exists, so the script cannot replace a cluster whose disks were lost with an empty one.
kubectl create secret generic guests --from-env-file=../secret.env
trap 'kubectl delete configmap guests-once' EXIT
trap 'exit 1' HUP INT TERM
kubectl create configmap guests-once --from-literal=CREATE=if-all-empty
kubectl apply -f guests.yaml
kubectl rollout status statefulset/guests
