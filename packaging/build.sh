# shellcheck shell=bash disable=SC2154  # the variables of ./dev
# `./dev package`, which sources this file in the root directory.

pgo_packages=(libclang-rt-22-dev lld-22 llvm-22 openssl iproute2)

# Configures build/pgo with a new profile. Both builds must use one directory, because the profile identifies local
# functions by their source path.
train_profile() {
  local profile=$PWD/build/pgo/jackdawd.profdata
  rm -rf build/pgo   # Ninja does not know which objects have an earlier profile
  configure pgo
  cmake build/pgo -D JACKDAW_PROFILE=generate > /dev/null
  build_preset pgo jackdawd bench_load bench_transactions
  packaging/train build/pgo "$profile"
  cmake build/pgo -D "JACKDAW_PROFILE=$profile" > /dev/null
}

# `pip install .` runs this for the wheel, which therefore must not require more than the build does.
build_and_package() {
  local kind kinds=() preset=release packages=("${build_packages[@]}")
  for kind; do if [[ $kind == --pgo ]]; then preset=pgo; else kinds+=("$kind"); fi; done
  (( ${#kinds[@]} )) || kinds=(deb tarball wheel npm)
  if [[ $preset == pgo ]]; then
    [[ -z $(other_compiler) ]] || die "--pgo needs Debian's Clang 22, but this build uses $(other_compiler)"
    require_python   # the training runs benchmarks
    packages+=("${pgo_packages[@]}" "${bench_libraries[@]}")
  fi
  for kind in "${kinds[@]}"; do
    [[ $kind =~ ^(deb|tarball|wheel|npm)$ ]] || die "unknown package type $kind: expected deb, tarball, wheel or npm"
    [[ $kind != deb ]] || packages+=("${package_packages[@]}")
  done
  packaging/package --check
  apt_install "${packages[@]}" ||
    die "cannot install $(missing_from_system "${packages[@]}" | paste -s -d ' '): $problem.
Or build the packages in a container, as shown in docs/install/packages.md#build-the-packages"
  install_cmake
  [[ $preset != pgo ]] || train_profile
  build_preset $preset jackdawd jackdaw launcher
  packaging/package build/$preset build/packages "${kinds[@]}"
}
