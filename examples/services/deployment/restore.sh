#!/bin/sh
# Restores the file BACKUP, or the newest backup, as the first member of the new cluster CLUSTER. It deletes nothing.
set -eu

cd "$BACKUP_DIR"
ls -l -- *.backup
file=${BACKUP:-$(printf '%s\n' *.backup | tail -n 1)}
address=$(echo "$MEMBERS" | tr , '\n' | sed -n "s/^$NODE_ID=//p")
dsys raft restore "$file" "$DATA_DIR/$CLUSTER" --cluster "$CLUSTER" --id "$NODE_ID" --address "$address"
