#!/bin/sh
# Usage: rolling-update.sh HOST HOST HOST, in the project's folder. It stops at the first member that fails its trial.
# To roll back, run it with the previous code, and name that member's host first.
set -eu
gate=http://127.0.0.1:9002/ready

for host in "$@"; do
  # With a member down, restarting another would leave no majority.
  for other in "$@"; do
    [ "$other" = "$host" ] || ssh "$other" curl --silent --show-error --fail "$gate"
  done
  rsync --recursive --links --perms --checksum --delete --exclude=secret.env --exclude=metrics-token ./ "$host:/opt/guests/"
  ssh "$host" systemctl restart guests
  # curl retries after 503, but not after 409, which means that the trial failed.
  ssh "$host" curl --silent --fail-with-body --retry 900 --retry-delay 2 --retry-connrefused "$gate"
done
