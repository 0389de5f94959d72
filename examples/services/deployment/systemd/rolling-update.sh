#!/bin/sh
# Usage: rolling-update.sh [--correction] HOST HOST HOST, in the project's folder. It stops at the first member that exits
# or fails its trial. To roll back, run it with the previous code, and name that member's host first.
# "Rollbacks" in README.md has the exceptions.
# --correction deploys while members are down or disagree, and so waits for no trial.
set -eu
. "$(dirname "$0")/../update-steps.sh"

gate() { ssh "$1" curl --silent --max-time 10 --write-out '%{http_code}' "http://127.0.0.1:9002$2" || true; }

# NRestarts counts the restarts that Restart= causes (https://github.com/systemd/systemd/pull/6495).
restarts() { ssh "$host" systemctl show --property=NRestarts --value guests; }

# After the status 78, systemd does not restart the member, and the unit is "failed" (systemctl(1), "Unit ACTIVE states").
has_failed() { [ "$(ssh "$host" systemctl show --property=ActiveState --value guests)" = failed ]; }

fail() {
  ssh "$host" journalctl --unit=guests --lines=40 --no-pager >&2 || true
  echo "The update stopped at $host: $*" >&2
  exit 1
}

await_trial() {
  before=$(restarts)
  for _ in $(seq 900); do
    answer=$(gate "$host" /ready)
    case $answer in
      *200) return 0 ;;
      *409) fail "${answer%409}" ;;
    esac
    now=$(restarts)
    if [ "$now" != "$before" ] || has_failed; then
      fail "The member exited. Its log is above. $exit_remedy"
    fi
    sleep 2
  done
  fail 'The member is not ready after 30 minutes. Its log is above.'
}

deploy() {
  rsync --recursive --links --perms --checksum --delete --exclude=secret.env --exclude=metrics-token ./ "$host:/opt/guests/" &&
    ssh "$host" systemctl restart guests
}

if [ "$1" = --correction ]; then
  shift
  for host in "$@"; do
    if deploy; then await_join "$host"; else skip "$host"; fi
  done
else
  for host in "$@"; do
    for other in "$@"; do
      [ "$other" = "$host" ] || require_ready "$other"
    done
    deploy
    await_trial
  done
fi
activation_command="ssh -t $1 'set -a; . /etc/guests/secret.env; . /etc/guests/guests.env; dsys raft activate'"
await_release "$@"
