#!/bin/sh
# Usage: rolling-update.sh [--correction]. Applies guests.yaml to one pod at a time, and waits until it has passed its trial.
# It restarts every pod, so that all of them have the current settings.
# --correction deploys while members are down or disagree, and so waits for no trial.
set -eu
cd "$(dirname "$0")"
. ../update-steps.sh

request='fetch(process.argv[1]).then(async (answer) => console.log((await answer.text()) + answer.status), () => {})'
gate() { kubectl exec "$1" -- node -e "$request" "http://127.0.0.1:9002$2" || true; }
activation_command='kubectl exec -it guests-0 -- dsys raft activate'

pod_uids() { kubectl get pods --selector=app=guests --output=jsonpath='{.items[*].metadata.uid}'; }
has_old_pod() {
  for uid in $old_pod_uids; do
    case " $new_pod_uids " in *" $uid "*) return 0 ;; esac
  done
  return 1
}

# A pod below the partition is recreated with the last image with which all pods were ready. So code that fails its trial
# cannot reach a majority (`kubectl explain statefulset.spec.updateStrategy.rollingUpdate.partition`). A partition holds
# back only the pod template, so the backup job is left out until the end.
apply_from() {
  sed -e "s/type: RollingUpdate/&, rollingUpdate: { partition: ${1#guests-} }/" -e '/^apiVersion: batch/,/^---/d' guests.yaml |
    kubectl apply -f -
}

await_trial() {
  for _ in $(seq 180); do
    if kubectl rollout status statefulset/guests --timeout=10s 2> /dev/null; then return 0; fi
    listing=$(kubectl get pods --selector=app=guests --no-headers)
    for failed in $(echo "$listing" | awk '/CrashLoopBackOff/ { print $1 }'); do
      kubectl logs "$failed" --previous --tail=40 >&2 || true
      echo "The update stopped at $failed: The member exited. Its log is above. $exit_remedy" >&2
      exit 1
    done
  done
  echo 'The pod is not ready after 30 minutes. See: kubectl get pods --selector=app=guests' >&2
  exit 1
}

# The controller itself would wait for pods that are not ready. It must have seen the partition before it recreates this one.
replace() {
  generation=$(kubectl get statefulset guests --output=jsonpath='{.metadata.generation}')
  kubectl wait statefulset/guests --for=jsonpath='{.status.observedGeneration}'="$generation" &&
    kubectl delete pod "$1" --ignore-not-found --timeout=2m
}

replicas=$(kubectl get statefulset guests --output=jsonpath='{.spec.replicas}')
pods=$(seq $((replicas - 1)) -1 0 | sed 's/^/guests-/')
if [ "${1:-}" != --correction ]; then
  for pod in $pods; do require_ready "$pod"; done
fi

# A pod reads the ConfigMap only when it starts, and a change of the ConfigMap alone restarts no pod. An earlier command
# may have applied that change, so only a pod that is created from here on certainly has the current settings.
sed -e '/^apiVersion: apps/,/^---/d' -e '/^apiVersion: batch/,/^---/d' guests.yaml | kubectl apply -f -
old_pod_uids=$(pod_uids)

if [ "${1:-}" = --correction ]; then
  for pod in $pods; do
    apply_from "$pod"
    if replace "$pod"; then await_join "$pod"; else skip "$pod"; fi
  done
else
  for pod in $pods; do
    apply_from "$pod"
    await_trial
  done
fi
kubectl apply -f guests.yaml

# With a skipped pod, the update fails anyway, and another restart could leave no majority.
new_pod_uids=$(pod_uids)
if [ -z "$skipped" ] && has_old_pod; then
  kubectl rollout restart statefulset/guests
  await_trial
fi
await_release $pods
