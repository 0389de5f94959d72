#!/bin/sh
# Usage: restore-cluster.sh [BACKUP]. First give CLUSTER a new name in guests.yaml. The default is the newest backup.
set -eu
cd "$(dirname "$0")"

# No member may start under the new name yet, because the restore needs an empty directory.
sed 's/^  replicas: .*/  replicas: 0/' guests.yaml | kubectl apply -f -
kubectl wait --for=delete pod --selector=app=guests --timeout=5m

# If the first member's volume is lost, this creates it as the StatefulSet would.
spec=$(kubectl get statefulset guests --output=jsonpath='{.spec.volumeClaimTemplates[0].spec}')
kubectl get persistentvolumeclaim data-guests-0 2> /dev/null || kubectl create -f - << EOF
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: data-guests-0, labels: { app: guests } }
spec: $spec
EOF

ids=$(kubectl get configmap guests --output=jsonpath='{.data.MEMBERS}' | sed 's/=[^,]*//g')
trap 'kubectl delete configmap guests-once' EXIT
trap 'exit 1' HUP INT TERM
kubectl create configmap guests-once --from-literal=ADD_MEMBERS="$ids" --from-literal=BACKUP="${1:-}"
kubectl delete job guests-restore --ignore-not-found
kubectl create -f restore-job.yaml
while :; do
  conditions=$(kubectl get job guests-restore --output=jsonpath='{.status.conditions[?(@.status=="True")].type}')
  case $conditions in
    *Complete*) break ;;
    *Failed*)
      echo 'The restore failed, and the members are stopped. No data was deleted. See: kubectl logs job/guests-restore' >&2
      exit 1
      ;;
  esac
  sleep 2
done

kubectl apply -f guests.yaml
kubectl rollout status statefulset/guests
