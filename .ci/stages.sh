# shellcheck shell=bash
# Sourced by .ci/run and .ci/release: runs named stages, and prints their durations on exit.

# The tests parse the output of other programs.
export LC_ALL=C.UTF-8
unset LANGUAGE

stage_times=()
current_stage=''
stage_began=0

# Ends the previous stage and begins this one.
stage() { # NAME
  end_stage ''
  current_stage=$1
  stage_began=$SECONDS
  echo "== $1"
}

end_stage() { # REMARK
  [ -z "$current_stage" ] ||
    stage_times+=("$(printf '%6d s  %s%s' $((SECONDS - stage_began)) "$current_stage" "$1")")
}

print_stage_times() {
  if [ $? = 0 ]; then end_stage ''; else end_stage ': FAILED'; fi
  printf '%s\n' '' "${stage_times[@]}"
  printf '%6d s  total\n' "$SECONDS"
}
trap print_stage_times EXIT
