# The toolchain file for the conda-forge environment of ./dev. It hides the host's libraries, which need another glibc.
cmake_path(SET JACKDAW_CONDA NORMALIZE ${CMAKE_CURRENT_LIST_DIR}/../build/toolchain)
set(CMAKE_PREFIX_PATH ${JACKDAW_CONDA})
set(CMAKE_FIND_ROOT_PATH ${JACKDAW_CONDA})
set(CMAKE_FIND_ROOT_PATH_MODE_INCLUDE ONLY)
set(CMAKE_FIND_ROOT_PATH_MODE_LIBRARY ONLY)
set(CMAKE_FIND_ROOT_PATH_MODE_PACKAGE ONLY)
set(CMAKE_CXX_FLAGS_INIT -Wno-deprecated-declarations)  # of names that are current in the Boost of Debian 12
set(Iconv_IS_BUILT_IN FALSE)  # the environment's iconv.h, of GNU libiconv, hides that of glibc
# The compiler's own directory has only the static libstdc++, and a second copy beside the shared one crashes at startup.
set(CMAKE_EXE_LINKER_FLAGS_INIT -L${JACKDAW_CONDA}/lib)
