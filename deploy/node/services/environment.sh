# shellcheck shell=bash disable=SC2034,SC2154 # the files of this directory share their variables
# Reads environment files, and expands the variables of a command. As under systemd, this happens at each start.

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
