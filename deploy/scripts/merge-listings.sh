# shellcheck shell=bash
# Usage: merge-listings.sh CLEAN CURRENT BEFORE AFTER RESULT
#
# Writes the listing of a restored volume without reading the files that the restore has left alone. Those are in both
# CLEAN and CURRENT. BEFORE and AFTER list the files that it has touched.
set -o pipefail
export LC_ALL=C
comm -z -12 "$1" "$2" | comm -z -23 - "$3" | sort -z --merge - "$4" > "$5"
