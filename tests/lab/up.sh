#!/usr/bin/env bash
# Runs the lab until this script's standard input ends. The lab is a set of namespaces with no route out, whose root is an unprivileged
# user. It therefore cannot change a setting of the machine or an existing cgroup.
set -euo pipefail
# shellcheck source=tests/lab/env.sh
source "$(dirname "$0")/env.sh"
root=2000000
machine=$LAB/machine

check_machine() {
  local program lacks=()
  [ "$(id -u)" = 0 ] || lacks+=(root)
  grep -q '^[0-9]*:memory:' /proc/self/cgroup || lacks+=('cgroup v1')
  [ -e /dev/loop-control ] || lacks+=('loop devices')
  [ "$(cat /proc/sys/user/max_user_namespaces)" != 0 ] || lacks+=('user namespaces')
  for program in unshare nsenter ip mkfs.ext4 openssl pgrep; do
    command -v $program >/dev/null || lacks+=("the program $program")
  done
  [ -e "$tools/debian.tar" ] || lacks+=("its tools, which ./test fetches")
  [ ${#lacks[@]} != 0 ] || return 0
  printf 'The lab cannot run on this machine. It needs:\n' >&2
  printf '  %s\n' "${lacks[@]}" >&2
  return 2
}

# The new cgroups are below those of this process, so that their limits still apply.
create_cgroups() {
  local name path cgroup
  while IFS=: read -r _ name path; do
    name=${name#name=}
    cgroup=/sys/fs/cgroup/${name:-unified}${path%/}/walrus-lab-$$
    [ -d "${cgroup%/*}" ] || continue
    mkdir "$cgroup"
    echo "$cgroup" >>"$LAB/cgroups"
    [ "$name" != cpuset ] || for file in cpus mems; do cat "$cgroup/../cpuset.$file" >"$cgroup/cpuset.$file"; done
    chown -R $root:$root "$cgroup"
  done </proc/self/cgroup
}

remove_cgroups() {
  local cgroup
  while read -r cgroup; do
    # A cgroup is busy until the kernel has ended its last process.
    await "The removal of $cgroup" find "$cgroup" -depth -type d -exec rmdir {} +
  done <"$LAB/cgroups"
}

# These mounts and their loop devices end with the mount namespace.
mount_files() {
  local volume
  install -d -o $root -g $root "$machine"/{,etc,etc/docker,etc-work,var,var/lib,var/log,var/tmp,volumes,libexec} "$LAB"/{logs,tools,scripts}
  ln -s /run "$machine/var/run"
  # The lab's users may be unable to enter the clone.
  mount --bind "$tools" "$LAB/tools"
  mount --bind "$scripts" "$LAB/scripts"
  mount -t overlay overlay -o "lowerdir=$tools/packages/usr:/usr" /usr
  mount -t overlay overlay -o "lowerdir=/etc,upperdir=$machine/etc,workdir=$machine/etc-work" /etc
  mount --bind "$machine/libexec" /usr/libexec
  # A volume serves only one claim, so that each gets an empty one. The suite makes 28 claims.
  for volume in {0..39}; do
    truncate -s 4G "$LAB/volume-$volume.img"
    mkfs.ext4 -q -J size=8 -E root_owner=$root:$root "$LAB/volume-$volume.img"
    mkdir "$machine/volumes/$volume"
    mount -o loop,discard "$LAB/volume-$volume.img" "$machine/volumes/$volume"
    chown $root:$root "$machine/volumes/$volume/lost+found"
  done
  mount --bind "$machine/var" /var
}

create_namespaces() {
  local pid
  # The first process collects the orphans, and ends with the standard input. The kernel then ends all the others.
  (
    join_cgroups
    exec unshare --user --mount --net --pid --uts --ipc --cgroup --fork --kill-child env --ignore-signal=CHLD cat
  ) <&0 >/dev/null &
  holder=$!
  await 'The lab' pgrep --parent $holder
  pid=$(pgrep --parent $holder)
  echo "0 $root 65536" >"/proc/$pid/uid_map"
  echo "0 $root 65536" >"/proc/$pid/gid_map"
  echo "$pid" >"$LAB/pid"
}

boot() {
  inside bash -e <<'END'
mount -t proc proc /proc
mount -t sysfs sysfs /sys
mount -t tmpfs tmpfs /run
# The machine may have this folder, with settings for its own Docker engine or registry.
mount -t tmpfs tmpfs /etc/docker
mount -t tmpfs -o mode=755 tmpfs /sys/fs/cgroup
while IFS=: read -r _ options _; do
  [ -n "$options" ] || continue
  mkdir "/sys/fs/cgroup/${options#name=}"
  mount -t cgroup -o "${options/#name=/none,name=}" cgroup "/sys/fs/cgroup/${options#name=}"
done </proc/self/cgroup
mount --make-rshared /
hostname lab
ip link set lo up
echo '127.0.0.1 localhost lab' >/run/hosts
echo 'nameserver 127.0.0.1' >/run/resolv.conf
mount --bind /run/hosts /etc/hosts
mount --bind /run/resolv.conf /etc/resolv.conf
END
}

if [ "${1-}" = private ]; then
  mount_files
  create_namespaces
  boot
  echo 'The lab is up.'
  wait $holder
else
  check_machine
  install -d -m 755 "$LAB" "$HOME"
  : >"$LAB/cgroups"
  trap remove_cgroups EXIT
  create_cgroups
  unshare --mount "$0" private
fi
