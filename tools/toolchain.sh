# shellcheck shell=bash
# Selects and installs the compiler and the libraries: the system's packages if possible, otherwise a conda-forge
# environment in build/toolchain. ./dev and docker/compile source this file in the root directory.

# Packages always have their Debian 12 names. The programs need only these.
build_packages=(build-essential clang-22 ninja-build ccache mold pkg-config python3-venv libboost1.81-dev
  libboost-json1.81-dev libboost-url1.81-dev libspdlog-dev libfmt-dev libzstd-dev liblz4-dev libsnappy-dev zlib1g-dev
  libprotobuf-dev libprotoc-dev protobuf-compiler libre2-dev libssl-dev libicu-dev libisal-dev libcli11-dev
  libpugixml-dev libkrb5-dev libyaml-dev)

# Debian's versions of these are too old. They are installed into build/tools unless the machine has them.
cmake_version=4.4 python_version=3.15 node_version=26 java_version=25
for program in cmake/cmake/data python3 nodejs openjdk go; do PATH=$PWD/build/tools/$program/bin:$PATH; done

# The pins stay close to Debian 12, which CI tests. Protobuf 22 removed headers that the schema registry includes.
# An older Boost needs an ICU that conflicts with mold's dependencies.
conda_platform=linux-${HOSTTYPE/x86_64/64}
conda_toolchain="clangxx=22 sysroot_$conda_platform=2.34 libstdcxx-devel_$conda_platform=12
  libgcc-devel_$conda_platform=12 cmake=$cmake_version ninja ccache mold pkg-config python=$python_version
  libboost-devel=1.86 spdlog=1.11 fmt=9.1 zstd lz4-c snappy zlib libprotobuf=3.21 re2=2022.06.01 openssl=3
  icu libiconv isa-l cli11=2.3 pugixml krb5 yaml"
declare -A conda_equivalent=([libgtest-dev]=gtest=1.17 [libgmock-dev]=gmock=1.17 [librapidcheck-dev]=rapidcheck
  [libbenchmark-dev]=benchmark [librdkafka-dev]=librdkafka [librdkafka1]=librdkafka [kcat]=kafkacat [git]=git
  [openssl]=openssl)
for package in "${build_packages[@]}"; do conda_equivalent[$package]=clangxx; done   # installed with the toolchain
conda_prefix=$PWD/build/toolchain
micromamba=${MAMBA_EXE:-micromamba}

system=debian$(cat /etc/debian_version 2>/dev/null || true)
system=${system%%.*}
[[ $(cat /etc/os-release 2>/dev/null) != *UBUNTU_CODENAME=noble* ]] || system=ubuntu24.04

die() { echo "dev: $*" >&2; exit 1; }
has_command() { command -v "$1" > /dev/null; }
is_debian() { [[ $system == debian1[23] ]]; }
uses_conda() { [[ ${JACKDAW_ANY_SYSTEM:-} != 1 && -d $conda_prefix/conda-meta ]]; }

activate_conda() {
  export CONDA_PREFIX=$conda_prefix PATH=$conda_prefix/bin:$PATH CMAKE_TOOLCHAIN_FILE=$PWD/cmake/conda.cmake
}
if uses_conda; then activate_conda; fi

# Prints the compiler that replaces Clang 22 in the presets release, quick and dev, if any.
other_compiler() {
  if [[ -n ${JACKDAW_CXX:-} ]]; then echo "$JACKDAW_CXX"
  elif is_debian || uses_conda; then return
  elif [[ $system == ubuntu24.04 ]]; then echo clang++-18
  else echo c++
  fi
}

# PACKAGE...: prints those that dpkg has not installed, with this system's names.
missing_from_system() {
  local package installed
  [[ $system == debian12 ]] || set -- "${@/1.81/}"   # the distribution's default Boost
  case $(other_compiler) in
    '') ;;
    clang++-18) set -- "${@/#clang-22/clang-18}" ;;
    *) set -- "${@/#clang-22/g++}" ;;
  esac
  installed=" $(dpkg-query -W -f '${Package}/${db:Status-Status} ' "$@" 2>/dev/null || true) "
  for package; do [[ $installed == *" $package/installed "* ]] || echo "$package"; done
}

# PACKAGE...: prints the specifications of the toolchain and of these packages' equivalents that the environment lacks.
missing_from_conda() {
  local package specs=$conda_toolchain spec name version
  for package; do [[ ${conda_equivalent[$package]} == clangxx ]] || specs+=" ${conda_equivalent[$package]}"; done
  for spec in $specs; do
    IFS='=' read -r name version <<< "$spec"
    compgen -G "$conda_prefix/conda-meta/$name-${version:-[0-9]}*.json" > /dev/null || echo "$spec"
  done
}

conda_has() { local package; for package; do [[ -n ${conda_equivalent[$package]:-} ]] || return; done; }

is_installed() {
  if uses_conda; then [[ -z $(missing_from_conda "$@") ]]
  elif has_command apt-get; then [[ -z $(missing_from_system "$@") ]]
  else [[ " ${assumed:-} " == *" $* "* ]]
  fi
}

# PACKAGES COMMAND
exit_unless_installing() {
  [[ ${JACKDAW_NO_INSTALL:-} != 1 ]] || die "missing packages: $1"$'\n'"Install them with: $2"
}

# Asks for a password at most once.
can_be_root() {
  (( ! EUID )) || [[ ${sudo_works:=$(sudo true 2>/dev/null && echo yes || echo no)} == yes ]]
}

apt_get() {
  local as_root=()
  (( ! EUID )) || as_root=(sudo)
  ${as_root[@]+"${as_root[@]}"} env DEBIAN_FRONTEND=noninteractive apt-get -y -qq -o DPkg::Lock::Timeout=120 "$@"
}

# PACKAGE...: installs the missing ones. Sets $problem and returns 1 if apt cannot provide them, or 2 if apt fails.
apt_install() {
  local package missing
  mapfile -t missing < <(missing_from_system "$@")
  (( ${#missing[@]} )) || return 0
  if [[ ${JACKDAW_ANY_SYSTEM:-} == 1 ]]; then
    if ! has_command apt-get; then
      echo "dev: apt-get not found; assuming that you installed the equivalents of ${missing[*]}"
      assumed+=" $*" && return
    fi
  elif ! is_debian && [[ $system != ubuntu24.04 ]]; then
    problem='this system is not Debian 12, Debian 13 or Ubuntu 24.04' && return 1
  fi
  [[ $system != debian13 || " ${missing[*]} " != *'-16 '* ]] ||
    die "the format check needs Debian 12, which has clang-format 16"
  exit_unless_installing "${missing[*]}" \
    "sudo apt-get update && sudo apt-get install --no-install-recommends ${missing[*]}"
  can_be_root || { problem='apt needs root or sudo' && return 1; }
  echo "dev: installing ${missing[*]}"
  # A fresh machine has no package lists, and old ones list versions that are gone: then fetch them and try again.
  apt_get install --no-install-recommends "${missing[@]}" &> /dev/null && return 0
  problem='apt failed'
  apt_get update || return 2
  for package in "${missing[@]}"; do
    [[ -n $(apt-cache show "$package" 2>/dev/null) ]] || { problem="apt has no $package" && return 1; }
  done
  apt_get install --no-install-recommends "${missing[@]}" > /dev/null || return 2
}

# VERSION PROGRAM: whether the program is installed, in that version or a later one.
has_version() {
  [[ $("$2" --version 2>/dev/null) =~ [0-9]+(\.[0-9]+)* ]] && printf '%s\n' "$1" "${BASH_REMATCH[0]}" | sort -C -V
}

# From PyPI, so that the image and the packages build on a bare Debian.
install_cmake() {
  ! has_version "$cmake_version" cmake || return 0
  exit_unless_installing "CMake $cmake_version" "pip install 'cmake~=$cmake_version.0'"
  echo "dev: installing CMake $cmake_version from PyPI into build/tools/cmake"
  rm -rf build/tools/cmake
  pip_install --target build/tools/cmake "cmake~=$cmake_version.0" ||
    die "cannot install CMake $cmake_version: pip failed. Install it yourself, then try again"
  hash -r
}

# ARGUMENT...: runs `pip install` in build/tools/venv, which is created again when python3 changes.
pip_install() {
  local venv=build/tools/venv
  [[ $($venv/bin/python3 --version 2>/dev/null) == "$(python3 --version)" && -x $venv/bin/pip ]] ||
    python3 -m venv --clear $venv || return
  $venv/bin/python3 -m pip install --quiet --disable-pip-version-check "$@"
}

has_micromamba() {
  problem='micromamba not found. Install it as described at https://mamba.readthedocs.io, then try again'
  has_command "$micromamba"
}

# PACKAGE...: installs the toolchain and the packages' equivalents, if they are missing. Sets $problem on failure.
conda_install() {
  local spec missing command=("$micromamba" create)
  mapfile -t missing < <(missing_from_conda "$@")
  (( ${#missing[@]} )) || return 0
  if uses_conda; then command=("$micromamba" install); fi
  # shellcheck disable=SC2206  # one word per specification. Repeating the pins keeps the solver from changing them.
  command+=(--yes --log-level error --prefix "$conda_prefix" --override-channels --channel conda-forge $conda_toolchain)
  for spec in "${missing[@]}"; do [[ " ${command[*]} " == *" $spec "* ]] || command+=("$spec"); done
  exit_unless_installing "${missing[*]}" "${command[*]}"
  has_micromamba || return
  echo "dev: installing ${missing[*]} from conda-forge into build/toolchain"
  problem='micromamba failed'
  "${command[@]}" > /dev/null && activate_conda
}

# PACKAGE...: installs the compiler and libraries that a build requires. Once it exists, the environment is always used.
install() {
  local status=0
  if uses_conda; then
    conda_has "$@" || die "this command needs Debian's packages instead of conda-forge. Remove build/toolchain first"
  else
    apt_install "$@" && install_cmake && return || status=$?
    if (( status != 1 )) || [[ ${JACKDAW_ANY_SYSTEM:-} == 1 ]] || ! conda_has "$@"; then
      die "cannot install $(missing_from_system "$@" | paste -s -d ' '): $problem"
    fi
    echo "dev: using conda-forge, because $problem"
  fi
  conda_install "$@" || die "$problem"
}

# PACKAGE...: installs programs for tests and benchmarks, without changing the toolchain. Sets $problem on failure.
install_tools() { if uses_conda && conda_has "$@"; then conda_install "$@"; else apt_install "$@"; fi; }

# DIRECTORY PACKAGE VERSION: installs a program that Debian lacks into build/tools/DIRECTORY. Sets $problem on failure.
install_conda_tool() {
  local prefix=$PWD/build/tools/$1
  local command=("$micromamba" create --yes --quiet --prefix "$prefix" --override-channels --channel conda-forge)
  ! compgen -G "$prefix/conda-meta/$2-$3[.-]*.json" > /dev/null || return 0
  exit_unless_installing "$2" "${command[*]} $2=$3"
  has_micromamba || return
  echo "dev: installing $2 from conda-forge"
  problem='micromamba failed'
  "${command[@]}" "$2=$3"
}

# DIRECTORY PACKAGE VERSION PROGRAM: the same, unless the machine has that version of the program or a later one.
install_runtime() {
  has_version "$3" "$4" || { install_conda_tool "$1" "$2" "$3" && hash -r; } ||
    { problem="$4 $3 or later is not on the PATH, and conda-forge cannot provide it: $problem" && return 1; }
}

# For tests, linters and benchmarks. Building the programs needs only the distribution's Python.
require_python() { install_runtime python3 python "$python_version" python3 || die "$problem"; }
install_node() { install_runtime nodejs nodejs "$node_version" node; }
install_java() {
  problem="JAVA_HOME=${JAVA_HOME:-} is not a JDK $java_version or later. Change or unset it"
  [[ -z ${JAVA_HOME:-} ]] || has_version "$java_version" "$JAVA_HOME/bin/javac" || return
  install_runtime openjdk openjdk "$java_version" javac && { has_command mvn || install_tools maven; }
}
