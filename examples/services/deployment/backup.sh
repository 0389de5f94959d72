#!/bin/sh
# Takes a backup through any member in DSYS_RAFT_URL. Old backups are deleted only after a new one has succeeded.
set -eu

# A cluster's log index never decreases. If it has, another cluster has taken the name, such as an empty one after the
# loss of all disks. That cluster's backups keep the suffix .suspect, even once its index has caught up.
record=$BACKUP_DIR/$CLUSTER.index
previous=$(cat "$record" 2> /dev/null || true)
file=$BACKUP_DIR/$(date -u +%Y-%m-%dT%H%M%SZ)-$CLUSTER-$(uname -n)
result=$(dsys raft backup "$file.suspect" --json)
index=$(echo "$result" | sed -n 's/.*"index": *\([0-9]*\).*/\1/p')
if [ "$previous" = replaced ] || [ "$index" -lt "${previous:-0}" ]; then
  echo replaced > "$record"
  echo "The cluster $CLUSTER is not the one in the earlier backups. It was saved as $file.suspect, and nothing was deleted." >&2
  echo "Set CREATE=never, and restore an earlier backup. To keep the new cluster instead, delete $record." >&2
  exit 1
fi

mv "$file.suspect" "$file.backup"
echo "$index" > "$record"
echo "$file.backup: everything up to entry $index"
find "$BACKUP_DIR" -maxdepth 1 -name '*.backup' -mtime +"$KEEP_DAYS" -delete
