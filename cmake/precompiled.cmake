# Precompiled headers for Clang. Parsing the common headers and instantiating their templates takes 3 to 10 seconds per unit.
# With GCC they save too little to pay for themselves.
#
# CMake's own mechanism makes ccache hash the precompiled file, which contains the clone's path. Here ccache only sees the
# plain header in tools/precompiled, so clones still share their objects.
#
# A change of one of these headers recompiles all its users, so list only what nearly all of them include anyway.
set(JACKDAW_USERS_OF_handler_headers
  "broker_(entry|handlers|metrics|statistics|node|audit|validation|shares|views|tiering|links|features|merged)")
set(JACKDAW_USERS_OF_partition_headers "sim|broker_partitions")
set(JACKDAW_USERS_OF_metadata_headers
  "metadata|storage|tier|link|controller|restore|coordinator|security|migration|broker.*|admin|console|app|cli|sim")

# jackdaw_precompiled_library(TARGET NAME LEVEL): for a target of the library jackdaw_NAME that is compiled with -LEVEL.
# Only in unity builds: compiling each source alone must still detect missing includes.
function(jackdaw_precompiled_library TARGET NAME LEVEL)
  if(NOT CMAKE_UNITY_BUILD OR NOT CMAKE_BUILD_TYPE STREQUAL "Release")
    return()
  endif()
  foreach(header handler_headers partition_headers metadata_headers)
    if(NAME MATCHES "^(${JACKDAW_USERS_OF_${header}})$")
      jackdaw_use_precompiled(${TARGET} ${header} ${LEVEL})
      return()
    endif()
  endforeach()
  jackdaw_use_precompiled(${TARGET} standard_headers ${LEVEL})
endfunction()

# jackdaw_precompiled_test(PROGRAM LEVEL)
function(jackdaw_precompiled_test PROGRAM LEVEL)
  if(PROGRAM MATCHES "^unit_(${JACKDAW_USERS_OF_metadata_headers})$")
    jackdaw_use_precompiled(${PROGRAM} metadata_test_headers ${LEVEL})
  else()
    jackdaw_use_precompiled(${PROGRAM} standard_test_headers ${LEVEL})
  endif()
endfunction()

function(jackdaw_use_precompiled TARGET HEADER LEVEL)
  if(NOT CMAKE_CXX_COMPILER_ID STREQUAL "Clang" OR JACKDAW_SANITIZE)
    return()
  endif()
  set(name precompiled_${HEADER}_${LEVEL})
  set(file precompiled/${HEADER}_${LEVEL}.pch)  # relative to the build directory, because ccache hashes the option
  if(NOT TARGET ${name})
    jackdaw_precompile(${name} ${HEADER} ${LEVEL} ${CMAKE_BINARY_DIR}/${file})
  endif()
  add_dependencies(${TARGET} ${name})
  target_link_libraries(${TARGET} PRIVATE ${name}_usage)
  # ccache does not interpret the joined form of -Xclang.
  target_compile_options(${TARGET} PRIVATE -Xclang=-include-pch -Xclang=${file} "SHELL:-include ${HEADER}.hpp")
endfunction()

# The target NAME creates FILE. NAME_usage has the include paths and macros that the header needs.
function(jackdaw_precompile NAME HEADER LEVEL FILE)
  add_library(${NAME}_usage INTERFACE)
  target_include_directories(${NAME}_usage INTERFACE ${CMAKE_SOURCE_DIR}/tools/precompiled ${CMAKE_SOURCE_DIR}/include)
  target_link_libraries(${NAME}_usage INTERFACE Boost::headers fmt::fmt)
  target_compile_options(${NAME}_usage INTERFACE -pthread)  # some users get it from RE2, and the options must agree
  if(HEADER MATCHES "_test_")
    target_link_libraries(${NAME}_usage INTERFACE GTest::gmock)
  endif()
  if(HEADER MATCHES "^(partition|handler)_")
    target_include_directories(${NAME}_usage INTERFACE ${CMAKE_SOURCE_DIR}/src/broker)
  endif()

  set(source ${CMAKE_BINARY_DIR}/precompiled/${HEADER}.cpp)
  file(CONFIGURE OUTPUT ${source} CONTENT "#include <${HEADER}.hpp>\n")
  jackdaw_package_records(records ${HEADER})
  set_source_files_properties(${source} PROPERTIES OBJECT_DEPENDS "${records}")
  add_library(${NAME}_object OBJECT EXCLUDE_FROM_ALL ${source})
  set_target_properties(${NAME}_object PROPERTIES UNITY_BUILD OFF EXPORT_COMPILE_COMMANDS OFF
    CXX_COMPILER_LAUNCHER ${CMAKE_SOURCE_DIR}/tools/with-start-time)
  target_link_libraries(${NAME}_object PRIVATE ${NAME}_usage jackdaw_options)
  target_compile_options(${NAME}_object PRIVATE -${LEVEL} -xc++-header -fpch-instantiate-templates)
  if(NOT HEADER MATCHES "^standard_")
    target_include_directories(${NAME}_usage INTERFACE ${CMAKE_BINARY_DIR}/generated/protocol)
    add_dependencies(${NAME}_object jackdaw_generate)
  endif()

  add_custom_command(OUTPUT ${FILE} COMMENT "Using precompiled ${HEADER}.hpp for -${LEVEL}"
    COMMAND ${CMAKE_COMMAND} -E create_symlink $<TARGET_OBJECTS:${NAME}_object> ${FILE}
    DEPENDS $<TARGET_OBJECTS:${NAME}_object>)
  add_custom_target(${NAME} DEPENDS ${FILE})
endfunction()

# jackdaw_package_records(OUT HEADER): the files that the package manager rewrites when it updates the compiler or a library
# that HEADER includes. Clang then rejects the precompiled file, but the new headers' own timestamps can be older than it.
function(jackdaw_package_records OUT HEADER)
  string(REGEX MATCH "^[0-9]+" major ${CMAKE_CXX_COMPILER_VERSION})
  set(debian clang-${major} libc6-dev linux-libc-dev libstdc++-*-dev libboost[0-9]*-dev libfmt-dev)
  set(conda clang-${major} sysroot kernel-headers libstdcxx-devel libboost-headers fmt)
  if(HEADER MATCHES "_test_")
    list(APPEND debian libgtest-dev libgmock-dev)
    list(APPEND conda gtest)
  endif()
  if(JACKDAW_CONDA)
    list(TRANSFORM conda REPLACE ".+" "${JACKDAW_CONDA}/conda-meta/\\0*.json" OUTPUT_VARIABLE patterns)
  else()
    list(TRANSFORM debian REPLACE ".+" "/var/lib/dpkg/info/\\0[.:]*list" OUTPUT_VARIABLE patterns)
  endif()
  file(GLOB records CONFIGURE_DEPENDS ${patterns})
  set(${OUT} "${records}" PARENT_SCOPE)
endfunction()
