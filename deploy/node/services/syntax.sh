# shellcheck shell=bash disable=SC2034,SC2154 # the files of this directory share their variables
# The syntax of values in unit files: quoted words, specifiers, time spans, variables and environment files.

variable_name='[A-Za-z_][A-Za-z_0-9]*'

# trim TEXT: sets $trimmed.
trim() {
  trimmed=${1#"${1%%[![:space:]]*}"}
  trimmed=${trimmed%"${trimmed##*[![:space:]]}"}
}

# split_words TEXT: sets $words, without quotes and escapes. Fails if a quote is not closed.
split_words() {
  local rest=$1 word='' in_word='' quote='' token
  local next_token=$'^(\\\\x[0-9a-fA-F]{2}|\\\\.|[^[:space:]"\'\\\\]+|.)'
  words=()
  while [[ $rest =~ $next_token ]]; do
    token=${BASH_REMATCH[1]}
    rest=${rest:${#token}}
    if [[ -z $quote && $token == [[:space:]] ]]; then
      [ -z "$in_word" ] || words+=("$word")
      word='' in_word=''
      continue
    fi
    in_word=1
    case $token in
      "$quote") quote='' ;;
      [\"\']) if [ -z "$quote" ]; then quote=$token; else word+=$token; fi ;;
      \\[\"\'\\\;]) word+=${token:1} ;;
      \\s) word+=' ' ;;
      \\[nrt] | \\x??) word+=${token@E} ;;
      *) word+=$token ;;
    esac
  done
  [ -z "$in_word" ] || words+=("$word")
  [ -z "$quote" ]
}

# expand_specifiers TEXT: sets $expanded. Fails for a specifier other than %%, %n, %N and %H.
expand_specifiers() {
  local rest=$1
  expanded=''
  while [[ $rest == *%?* ]]; do
    expanded+=${rest%%%*}
    rest=${rest#*%}
    case $rest in
      %*) expanded+=% ;;
      n*) expanded+=$name.service ;;
      N*) expanded+=$name ;;
      H*) expanded+=$HOSTNAME ;;
      [[:alnum:]]*) return 1 ;;
      *) expanded+=%${rest:0:1} ;;
    esac
    rest=${rest:1}
  done
  expanded+=$rest
}

# parse_time_span TEXT: sets $span_ms from a value such as "10", "0.5s" or "1min 30s".
parse_time_span() {
  local rest=$1 unit_ms fraction part='^([0-9]+)(\.([0-9]+))? *([a-z]*) *'
  span_ms=0
  [ "$rest" != infinity ] || rest=9999d
  while [[ $rest =~ $part ]]; do
    case ${BASH_REMATCH[4]} in
      ms | msec) unit_ms=1 ;;
      '' | s | sec | second | seconds) unit_ms=1000 ;;
      m | min | minute | minutes) unit_ms=60000 ;;
      h | hr | hour | hours) unit_ms=3600000 ;;
      d | day | days) unit_ms=86400000 ;;
      *) return 1 ;;
    esac
    fraction=${BASH_REMATCH[3]}000
    span_ms=$((span_ms + 10#${BASH_REMATCH[1]}${fraction:0:3} * unit_ms / 1000))
    rest=${rest:${#BASH_REMATCH[0]}}
  done
  [[ -n $1 && -z $rest ]]
}

# parse_command LINE: sets $prefixes, such as the "-" that ignores a failure, and $words.
parse_command() {
  split_words "$1" || return
  prefixes=${words[0]%%[!-@:+!]*}
  words[0]=${words[0]:${#prefixes}}
}

# expand_arguments WORD...: sets $arguments with the values of the map $variables. The word "$NAME" becomes any number
# of arguments, and "${NAME}" becomes a part of one.
expand_arguments() {
  local word argument words reference='\$\$|\$\{('$variable_name')\}'
  arguments=()
  for word in "$@"; do
    if [[ $word =~ ^\$($variable_name)$ ]]; then
      split_words "${variables[${BASH_REMATCH[1]}]}"
      arguments+=("${words[@]}")
      continue
    fi
    argument=''
    while [[ $word =~ $reference ]]; do
      argument+=${word%%"${BASH_REMATCH[0]}"*}
      word=${word#*"${BASH_REMATCH[0]}"}
      if [ -n "${BASH_REMATCH[1]}" ]; then argument+=${variables[${BASH_REMATCH[1]}]}; else argument+='$'; fi
    done
    arguments+=("$argument$word")
  done
}

# take_value: moves a value from the start of $rest, the remainder of an environment file, to $value. Quotes count only
# at its start, and may span lines. Variables are not expanded.
take_value() {
  local single=$'^[ \t]*\'([^\']*)\'?' double=$'^[ \t]*"(([^"\\\\]|\\\\.)*)"?' bare=$'^([^\n\\\\]|\\\\.)*'
  value=''
  while :; do
    if [[ $rest =~ $single ]]; then
      value+=${BASH_REMATCH[1]}
    elif [[ $rest =~ $double ]]; then
      append_unescaped "${BASH_REMATCH[1]}" '["\\`$]'
    else
      break
    fi
    rest=${rest:${#BASH_REMATCH[0]}}
  done
  [[ $rest =~ $bare ]]
  rest=${rest:${#BASH_REMATCH[0]}}
  trim "${BASH_REMATCH[0]}"
  append_unescaped "$trimmed" '?'
}

# append_unescaped TEXT PATTERN: appends to $value. A backslash joins lines, and escapes the characters that match.
append_unescaped() {
  local text=$1
  while [[ $text == *\\?* ]]; do
    value+=${text%%\\*}
    text=${text#*\\}
    # shellcheck disable=SC2254 # it is a pattern
    case ${text:0:1} in
      $'\n') ;;
      $2) value+=${text:0:1} ;;
      *) value+=\\${text:0:1} ;;
    esac
    text=${text:1}
  done
  value+=$text
}

# read_environment_file FILE: appends to $assignments, and prints the lines that it ignores.
read_environment_file() {
  local rest key value start="^[[:blank:]]*($variable_name)[[:blank:]]*="
  rest=$(< "$1")$'\n'
  while [[ $rest == *$'\n'* ]]; do
    if [[ $rest =~ $start ]]; then
      key=${BASH_REMATCH[1]}
      rest=${rest#*=}
      take_value
      assignments+=("$key=$value")
      continue
    fi
    trim "${rest%%$'\n'*}"
    [[ -z $trimmed || $trimmed == [\#\;]* ]] || echo "Ignoring invalid environment assignment '$trimmed': $1"
    rest=${rest#*$'\n'}
  done
}
