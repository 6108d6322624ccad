# The third-party libraries of the programs. Those of the tests and benchmarks are in their own directories.
find_package(Threads REQUIRED)
find_package(Python3 3.11 REQUIRED COMPONENTS Interpreter)  # the generators also run in the image's Debian 12
find_package(PkgConfig REQUIRED)

# Static archives are preferred: resolving the symbols of shared C++ libraries takes a tenth of a node's startup, and the
# Debian package would depend on one release's versions. conda-forge has only shared libraries.
find_library(PROTOBUF_ARCHIVE libprotobuf.a)
if(PROTOBUF_ARCHIVE AND NOT JACKDAW_SANITIZE)
  set(Protobuf_USE_STATIC_LIBS ON)
endif()
find_library(BOOST_JSON_ARCHIVE libboost_json.a)
if(BOOST_JSON_ARCHIVE AND NOT JACKDAW_SANITIZE)
  set(Boost_USE_STATIC_LIBS ON)
endif()

# jackdaw_prefer_archive(PREFIX NAME): makes PkgConfig::PREFIX link libNAME.a, if that exists and needs no other library.
function(jackdaw_prefer_archive PREFIX NAME)
  find_library(${PREFIX}_ARCHIVE lib${NAME}.a HINTS ${${PREFIX}_LIBRARY_DIRS})
  if(${PREFIX}_ARCHIVE AND ${PREFIX}_LIBRARIES STREQUAL NAME AND NOT JACKDAW_SANITIZE)
    set_target_properties(PkgConfig::${PREFIX} PROPERTIES INTERFACE_LINK_LIBRARIES ${${PREFIX}_ARCHIVE})
  endif()
endfunction()

find_package(Boost 1.81 CONFIG REQUIRED COMPONENTS json url)
find_package(Protobuf REQUIRED)
find_package(CLI11 REQUIRED)
find_package(OpenSSL REQUIRED)
find_package(Iconv REQUIRED)
pkg_check_modules(ISAL REQUIRED IMPORTED_TARGET libisal)
pkg_check_modules(LZ4 REQUIRED IMPORTED_TARGET liblz4)
pkg_check_modules(ZLIB REQUIRED IMPORTED_TARGET zlib)
pkg_check_modules(ZSTD REQUIRED IMPORTED_TARGET libzstd)
jackdaw_prefer_archive(ZSTD zstd)
pkg_check_modules(RE2 REQUIRED IMPORTED_TARGET re2)
jackdaw_prefer_archive(RE2 re2)
find_library(ICU_LIBRARY NAMES libicuuc.a icuuc REQUIRED)  # without its data library: see case_mapping.cpp
find_library(PUGIXML_LIBRARY NAMES libpugixml.a pugixml REQUIRED)
find_library(YAML_LIBRARY NAMES libyaml.a yaml REQUIRED)
find_library(SNAPPY_LIBRARY NAMES libsnappy.a snappy REQUIRED)

add_library(dtl INTERFACE)
target_include_directories(dtl SYSTEM INTERFACE ${CMAKE_SOURCE_DIR}/third_party)

# Debian has no static archives of fmt and spdlog, so one unit each compiles them from their installed headers.
pkg_check_modules(FMT REQUIRED fmt)
if(FMT_VERSION VERSION_LESS 11)
  pkg_check_modules(SPDLOG REQUIRED spdlog)
  foreach(library fmt spdlog)
    string(TOUPPER ${library} prefix)
    add_library(compiled_${library} STATIC third_party/${library}.cpp)
    add_library(${library}::${library} ALIAS compiled_${library})
    set_target_properties(compiled_${library} PROPERTIES UNITY_BUILD OFF)
    target_include_directories(compiled_${library} SYSTEM PUBLIC ${${prefix}_INCLUDE_DIRS})
    target_link_libraries(compiled_${library} PRIVATE jackdaw_options)
  endforeach()
  if(FMT_VERSION VERSION_GREATER_EQUAL 10 AND CMAKE_CXX_COMPILER_ID STREQUAL "Clang"
      AND CMAKE_CXX_COMPILER_VERSION VERSION_GREATER_EQUAL 21)
    # Debian 13: this compiler rejects the compile-time checks of the format strings in fmt's and spdlog's own headers.
    target_compile_definitions(compiled_fmt PUBLIC FMT_CONSTEVAL=)
  endif()
  target_compile_definitions(compiled_spdlog PUBLIC SPDLOG_COMPILED_LIB SPDLOG_FMT_EXTERNAL)
  target_link_libraries(compiled_spdlog PUBLIC fmt::fmt Threads::Threads)
else()
  # fmt.cpp instantiates internal templates, which later versions changed.
  find_package(fmt REQUIRED)
  find_package(spdlog REQUIRED)
endif()

# With a static libstdc++, programs from a newer GCC still run on Debian 12 and in the image. A shared C++ library would
# load a second copy, which crashes.
get_target_property(re2_library PkgConfig::RE2 INTERFACE_LINK_LIBRARIES)
set(shared_libraries ${PROTOBUF_ARCHIVE} ${BOOST_JSON_ARCHIVE} ${re2_library} ${ICU_LIBRARY} ${PUGIXML_LIBRARY} ${SNAPPY_LIBRARY})
list(FILTER shared_libraries EXCLUDE REGEX "[.]a$")
if(TARGET compiled_fmt AND shared_libraries STREQUAL "")
  set(JACKDAW_STATIC_LIBSTDCXX -static-libstdc++)
endif()
