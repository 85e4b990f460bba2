# Written by the role users of Cluster-OS. Gives a shell UTF-8, in place of no locale or of one that
# this node lacks. Every `ssh NODE COMMAND` reads it, so the usual values start no program.
__cluster_os_locale() {
  __cluster_os_value=
  for __cluster_os_name in LANG LC_ALL LC_CTYPE LC_ADDRESS LC_COLLATE LC_IDENTIFICATION LC_MEASUREMENT \
    LC_MESSAGES LC_MONETARY LC_NAME LC_NUMERIC LC_PAPER LC_TELEPHONE LC_TIME; do
    eval "__cluster_os_value=\${$__cluster_os_name-}"
    case $__cluster_os_name=$__cluster_os_value in
      *= | LANG=C | LANG=POSIX | LC_CTYPE=C | LC_CTYPE=POSIX) unset "$__cluster_os_name" ;;
      *=C.UTF-8 | *=C | *=POSIX) ;;
      *) test "$(LC_ALL=$__cluster_os_value locale charmap)" = UTF-8 || unset "$__cluster_os_name" ;;
    esac
  done
  export LANG="${LANG:-C.UTF-8}"
}
# bash warns of each change while another variable is still wrong.
__cluster_os_locale 2>/dev/null
unset -f __cluster_os_locale
unset __cluster_os_name __cluster_os_value
