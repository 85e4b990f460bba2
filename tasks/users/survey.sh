# Compares the wanted accounts with this machine's, and changes nothing.
# Input: a line for each user, `NAME UID GROUP:GID...`. $1: the folder that lists the managed accounts.
# Output: `managed NAME`, `clash NAME REASON`, and `group NAME GID` for a group that is missing.
folder=$1
id_of() { getent "$1" "$2" | cut -d: -f3; }
name_of() { getent "$1" "$2" | cut -d: -f1; }

clash_of() {
  name=$1 uid=$2
  shift 2
  if ! test -e "$folder/$name"; then
    test -z "$(id_of passwd "$name")" || { echo "a local account has that name"; return; }
  fi
  other=$(name_of passwd "$uid")
  test "${other:-$name}" = "$name" || { echo "uid $uid belongs to the local account $other"; return; }
  other=$(id_of group "$name")
  test "${other:-$uid}" = "$uid" || { echo "a local group has that name"; return; }
  other=$(name_of group "$uid")
  test "${other:-$name}" = "$name" || { echo "gid $uid belongs to the local group $other"; return; }
  for pair; do
    test -z "$(id_of group "${pair%:*}")" || continue
    other=$(name_of group "${pair#*:}")
    test -z "$other" || { echo "gid ${pair#*:} for ${pair%:*} belongs to the local group $other"; return; }
  done
}

for path in "$folder"/*; do test ! -e "$path" || echo "managed ${path##*/}"; done
while read -r name uid groups; do
  test -n "$name" || continue
  # shellcheck disable=SC2086
  reason=$(clash_of "$name" "$uid" $groups)
  if test -n "$reason"; then
    echo "clash $name $reason"
    continue
  fi
  for pair in $groups; do
    test -n "$(id_of group "${pair%:*}")" || echo "group ${pair%:*} ${pair#*:}"
  done
done | sort -u
