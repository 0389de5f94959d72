#!/bin/sh
# Takes a backup through any member in DSYS_RAFT_URL. Old backups are deleted only after a new one has succeeded.
set -eu

dsys raft backup "$BACKUP_DIR/$(date -u +%Y-%m-%dT%H%M%SZ)-$CLUSTER-$(uname -n).backup"
find "$BACKUP_DIR" -maxdepth 1 -name '*.backup' -mtime +"$KEEP_DAYS" -delete
