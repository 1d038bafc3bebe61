# shellcheck shell=bash
# Completes the names of volumes, snapshots and servers, and leaves all else to _complete_ashlar.
# It splits the line itself, because bash also splits COMP_WORDS at '@', ':' and '='.
_ashlar_names() {
  local line=${COMP_WORDS[*]} command=ashlar position='#' option='' kind='' word program name
  local -a cluster=()
  [[ -z ${COMP_LINE-} ]] || line=${COMP_LINE:0:$COMP_POINT}
  line=${line//[\"\'\\]/}
  program=${COMP_WORDS[0]}
  line=${line#*"${program##*/}" }
  while :; do
    word=${line%% *}
    if [[ -z $option && $word == -*=* ]]; then
      option=${word%%=*} word=${word#*=}
    fi
    [[ $line == *' '* ]] || break
    line=${line#* }
    [[ -n $word ]] || continue
    _ashlar_kind "$command $word"
    if [[ -n $option ]]; then
      case $option in --metadata | --tls) cluster+=("$option" "${word/#\~/$HOME}") ;; esac
      option=''
    elif [[ $word == -* ]]; then
      option=${kind:+$word}
    elif [[ $kind == command ]]; then
      command+=" $word"
    else
      position+='#'
    fi
  done

  _ashlar_kind "$command ${option:-$position}"
  if [[ $word == -* || ${kind:-value} == value ]]; then
    _complete_ashlar "$@"
    return
  fi
  # bash replaces only the end of the word, which it passes as $2. zsh replaces all of it.
  local prefix=${word##*,} kept=''
  [[ -n ${ZSH_VERSION-} ]] || kept=${word%"${2-$word}"}
  COMPREPLY=()
  while read -r name; do
    name=${word%"$prefix"}$name
    COMPREPLY+=("${name#"$kept"}")
  done < <(ASHLAR_BUILD=never "${program/#\~/$HOME}" "${cluster[@]}" names "$kind" --prefix="$prefix" 2>/dev/null)
  compopt +o default 2>/dev/null
  return 0
}
complete -F _ashlar_names -o default ashlar
