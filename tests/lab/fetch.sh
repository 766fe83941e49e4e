#!/usr/bin/env bash
# Unpacks the lab's Debian packages into artifacts/lab, and makes the root file system of its images. It installs nothing on the machine.
set -euo pipefail
cd "$(dirname "$0")/../../artifacts/lab"
wanted=(docker.io containerd runc iptables conntrack containernetworking-plugins docker-registry debootstrap)

rm -rf downloads packages debian bin
mkdir -p downloads/lists/partial packages/usr/{bin,sbin,lib} bin
for folder in bin sbin lib; do ln -s usr/$folder packages/$folder; done

# apt works with lists of its own, so that the system stays as it is.
apt=(apt-get -qq -o APT::Sandbox::User=root -o Dir::State::Lists="$PWD/downloads/lists" -o Dir::Cache="$PWD/downloads")
"${apt[@]}" update
mapfile -t missing < <("${apt[@]}" install --simulate --no-install-recommends "${wanted[@]}" | awk '/^Inst/ { print $2 }')
(cd downloads && printf '%s\n' "${wanted[@]}" "${missing[@]}" | sort -u | xargs "${apt[@]}" download)
for package in downloads/*.deb; do dpkg-deb --fsys-tarfile "$package" | tar -x --keep-directory-symlink -C packages; done
for name in ip{,6}tables{,-save,-restore}; do ln -sf xtables-nft-multi "packages/usr/sbin/$name"; done
ln -s ../packages/usr/bin/docker ../kubernetes/bin/{kubectl,helm} ../../aspire/aspire bin

DEBOOTSTRAP_DIR=$PWD/packages/usr/share/debootstrap unshare --mount --pid --fork packages/usr/sbin/debootstrap --variant=minbase \
  --include=ca-certificates,libstdc++6,tzdata "$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)" "$PWD/debian" >debootstrap.log
rm -rf debian/var/cache/apt/* debian/var/lib/apt/lists/* debian/usr/share/{doc,locale,man} debian/dev/*
tar --numeric-owner -C debian -cf debian.new .
rm -rf downloads debian
mv debian.new debian.tar
