# The steps that both update scripts share. Each script defines `gate MEMBER PATH`, which prints the answer of
# rollout-gate.mjs, followed by its HTTP status. It also sets `activation_command`, which is shown to the operator.
skipped=
exit_remedy='Correct the cause, or roll back. "Rollbacks" in README.md has the exceptions, such as an activated migration.'

# With a member down, restarting another would leave no majority.
require_ready() {
  case $(gate "$1" /ready) in *200) return 0 ;; esac
  echo "$1 is not ready. To deploy a correction while members are down or disagree, pass --correction." >&2
  exit 1
}

# The wait is limited, because a member cannot join until a majority runs.
await_join() {
  for _ in $(seq 30); do
    sleep 2
    case $(gate "$1" /joined) in *200) return 0 ;; esac
  done
  echo "$1 has not joined yet. Continuing with the next member." >&2
}

skip() { skipped="$skipped $1"; }

# Members pass their trials also if their migration has failed. Before a manual activation, every member must answer,
# because each has tried the migration on the state at its own start, and so may have other warnings.
await_release() {
  if [ -n "$skipped" ]; then
    echo "These members could not be updated:$skipped. Repeat the update once they are reachable, or remove them." >&2
    exit 1
  fi

  reason='No member has finished its start. See their logs.'
  for _ in $(seq 60); do
    sleep 2
    reports=
    others=
    for member in "$@"; do
      answer=$(gate "$member" /release)
      case $answer in
        *200) printf 'The release is active.\n%s' "${answer%200}" && return 0 ;;
        *202) reports="$reports$member: ${answer%202}" && continue ;;
        *409) reason=${answer%409} && break 2 ;;
        starting*) ;;
        *503) reason=${answer%503} ;;
      esac
      others="$others $member"
    done

    if [ -z "$others" ]; then
      printf '%s' "$reports"
      echo 'The release is deployed, and awaits activation, which cannot be undone. Check the warnings of every member, and then run:'
      echo "  $activation_command"
      return 0
    fi
    [ -z "$reports" ] || reason="Do not activate it yet, because these members are not ready for that:$others. See their logs."
  done
  printf 'The release is deployed, but is not active. See "dsys raft status".\n%s\n' "$reason" >&2
  exit 1
}
