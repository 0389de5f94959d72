#!/bin/sh
# Applies guests.yaml. Kubernetes replaces the next pod once the previous one is ready, and so has passed its trial.
set -eu
cd "$(dirname "$0")"

# With a member down, replacing another would leave no majority.
kubectl wait --for=condition=Ready pod --selector=app=guests --timeout=0
kubectl apply -f guests.yaml
for _ in $(seq 180); do
  if kubectl rollout status statefulset/guests --timeout=10s 2> /dev/null; then exit 0; fi
  pods=$(kubectl get pods --selector=app=guests --no-headers)
  for pod in $(echo "$pods" | awk '/CrashLoopBackOff/ { print $1 }'); do
    kubectl logs "$pod" --previous --tail=40 >&2 || true
    echo "The update stopped at $pod: The member exited. Its log is above. Correct the cause, or roll back." >&2
    exit 1
  done
done
echo 'The update has not finished after 30 minutes. See: kubectl get pods --selector=app=guests' >&2
exit 1
