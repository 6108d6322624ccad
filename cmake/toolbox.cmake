# The few functions that the build is made of. Sources are globbed with CONFIGURE_DEPENDS: a new file needs no edit.
# Headers and templates are most of what a file costs, so all presets but `dev` compile many files as one (a unity build):
# far less time when everything is built, and the optimizer sees more. `dev` compiles one at a time.

add_library(jackdaw_options INTERFACE)
target_compile_options(jackdaw_options INTERFACE
  -Wall -Wextra -Wshadow -Wnon-virtual-dtor -Woverloaded-virtual -Wimplicit-fallthrough
  -fno-omit-frame-pointer
  $<$<CONFIG:Release>:-ffunction-sections>  # lets the linker drop unused functions; see jackdaw_program()
  # No path of this clone gets into objects, by __FILE__ in assertions for one: so ccache's serve every clone.
  -ffile-prefix-map=${CMAKE_SOURCE_DIR}/=)
# A new warning of a compiler or library that CI does not use must not stop a user's build.
if("${CMAKE_CXX_COMPILER_ID} ${CMAKE_CXX_COMPILER_VERSION}" MATCHES "^Clang 22[.]" AND NOT JACKDAW_CONDA)
  set(JACKDAW_WERROR -Werror)
  target_compile_options(jackdaw_options INTERFACE -Werror)
endif()
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  if(CMAKE_CXX_COMPILER_VERSION VERSION_LESS 16)
    message(FATAL_ERROR "Unsupported compiler: GCC ${CMAKE_CXX_COMPILER_VERSION}. Use GCC 16 or Clang 22.")
  endif()
  # GCC wrongly reports std::optional and inlined moves as maybe uninitialized. In a unity build it takes each source
  # for a header, and reports names of other sources as shadowed.
  target_compile_options(jackdaw_options INTERFACE -Wno-maybe-uninitialized -Wno-subobject-linkage -Wno-shadow)
  # GCC collects garbage less often, which shortens large units and does not change the generated code.
  target_compile_options(jackdaw_options INTERFACE --param=ggc-min-heapsize=524288)
elseif(CMAKE_CXX_COMPILER_VERSION VERSION_GREATER_EQUAL 20)
  # Templates of Debian's libraries use deprecated names. The path is relative, because ccache hashes the option.
  file(CONFIGURE OUTPUT ${CMAKE_BINARY_DIR}/suppressed-warnings
    CONTENT "[deprecated-declarations]\nsrc:*/include/{c++,boost,rapidcheck}/*\n")
  target_compile_options(jackdaw_options INTERFACE --warning-suppression-mappings=suppressed-warnings)
endif()
if(CMAKE_SYSTEM_PROCESSOR MATCHES "aarch64")
  # The code is tested where char has a sign. GCC's notes on its calling conventions before version 10 concern no caller.
  target_compile_options(jackdaw_options INTERFACE -fsigned-char -Wno-psabi)
endif()
if(JACKDAW_SANITIZE)
  target_compile_options(jackdaw_options INTERFACE -fsanitize=${JACKDAW_SANITIZE} -fno-sanitize-recover=all)
  target_link_options(jackdaw_options INTERFACE -fsanitize=${JACKDAW_SANITIZE})
  if(JACKDAW_SANITIZE MATCHES address)
    # Far less to compile: checks are calls. Those of null and of sizes are left to the address sanitizer, which sees the
    # same mistakes; those of alignment and of pointers' arithmetic stand at nearly every access. A function that may end
    # without its return doesn't compile, and no code is marked as unreachable.
    target_compile_options(jackdaw_options INTERFACE -fsanitize-address-outline-instrumentation
      -fno-sanitize=null,vptr,object-size,alignment,pointer-overflow,return,unreachable)
  endif()
endif()
# The two builds of `./dev package --pgo`. mold crashes on instrumented objects.
find_program(MOLD mold)
if(JACKDAW_PROFILE STREQUAL "generate")
  target_compile_options(jackdaw_options INTERFACE -fprofile-generate -fprofile-update=atomic)
  target_link_options(jackdaw_options INTERFACE -fuse-ld=lld -fprofile-generate)
elseif(JACKDAW_PROFILE)
  # The copies of an inline function differ between -O1 and -O2, and Clang warns about those that were not trained.
  target_compile_options(jackdaw_options INTERFACE -fprofile-use=${JACKDAW_PROFILE} -flto=thin -Wno-backend-plugin)
  target_link_options(jackdaw_options INTERFACE -fuse-ld=lld -flto=thin LINKER:-z,keep-text-section-prefix)
elseif(MOLD)
  target_link_options(jackdaw_options INTERFACE -fuse-ld=mold)
endif()

# jackdaw_units(TARGET [60]): divides its sources for a unity build, up to 60 neighbours a unit: those share most of what they
# include and instantiate. What build/PRESET/alone.txt names is compiled by itself: `./dev build` puts the work tree's
# changed sources there, so that a further change of one takes seconds.
set(alone ${CMAKE_BINARY_DIR}/alone.txt)
if(NOT EXISTS ${alone})
  file(TOUCH ${alone})
endif()
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${alone})
file(STRINGS ${alone} JACKDAW_ALONE)
function(jackdaw_units TARGET)
  get_target_property(sources ${TARGET} SOURCES)
  list(FILTER sources EXCLUDE REGEX "/src/cli/tools/")  # see jackdaw_tools
  list(LENGTH sources count)
  set(size ${ARGN} 60)
  list(GET size 0 size)
  math(EXPR units "(${count} + ${size} - 1) / ${size}")
  set(position 0)
  foreach(source ${sources})
    math(EXPR unit "${position} * ${units} / ${count}")
    math(EXPR position "${position} + 1")
    string(REPLACE ${CMAKE_SOURCE_DIR}/ "" path ${source})
    if(NOT path IN_LIST JACKDAW_ALONE)
      set_source_files_properties(${source} PROPERTIES UNITY_GROUP ${unit})
    endif()
  endforeach()
  set_target_properties(${TARGET} PROPERTIES UNITY_BUILD_MODE GROUP)
endfunction()

# jackdaw_module(NAME LINKS libs... [PROTO file] [WITHOUT path]): the library jackdaw_NAME from src/NAME/*.cpp,
# main.cpp left out.
# The word ASIO among LINKS gives the module the precompiled Asio header.
function(jackdaw_module NAME)
  if(NOT NAME IN_LIST JACKDAW_MODULES)
    message(FATAL_ERROR "Unknown module ${NAME}: add it to src/layers.txt")
  endif()
  jackdaw_library(${NAME} ${NAME} ${NAME} LINKS ${JACKDAW_LINKS_OF_${NAME}} ${ARGN})
endfunction()

# jackdaw_divided_module(NAME): a module whose folders are libraries of their own. Call jackdaw_folder first for those
# that need options.
function(jackdaw_divided_module NAME)
  file(GLOB_RECURSE stray CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/src/${NAME}/*.cpp)
  add_library(jackdaw_${NAME} INTERFACE)
  foreach(folder ${JACKDAW_FOLDERS_OF_${NAME}})
    if(NOT TARGET jackdaw_${NAME}_${folder})
      jackdaw_folder(${NAME} ${folder})
    endif()
    list(FILTER stray EXCLUDE REGEX "/src/${NAME}/${folder}/")
    target_link_libraries(jackdaw_${NAME} INTERFACE jackdaw_${NAME}_${folder})
  endforeach()
  if(stray)
    message(FATAL_ERROR "Sources are in no folder of ${NAME}: ${stray}. Add their folder to src/layers.txt")
  endif()
endfunction()

# jackdaw_folder(MODULE FOLDER LINKS libs... [PROTO file]): the library jackdaw_MODULE_FOLDER from src/MODULE/FOLDER.
function(jackdaw_folder MODULE FOLDER)
  set(name ${MODULE}_${FOLDER})
  if(JACKDAW_QUICK)
    jackdaw_merge_folder(name)
  endif()
  jackdaw_library(${name} ${MODULE}/${FOLDER} ${MODULE}
    LINKS ${JACKDAW_LINKS_OF_${MODULE}_${FOLDER}} ${JACKDAW_LINKS_OF_${MODULE}} ${ARGN})
endfunction()

# The library jackdaw_NAME of the sources below src/SOURCES, which find private headers from src/PRIVATE on.
function(jackdaw_library NAME SOURCES PRIVATE)
  cmake_parse_arguments(ARG "" "PROTO;WITHOUT" "LINKS" ${ARGN})
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/src/${SOURCES}/*.cpp)
  list(FILTER sources EXCLUDE REGEX "/main\\.cpp$")
  if(ARG_WITHOUT)
    list(FILTER sources EXCLUDE REGEX "/src/${SOURCES}/${ARG_WITHOUT}(/|$)")
  endif()
  if(TARGET jackdaw_${NAME})  # see jackdaw_merge_folder
    set(kind PUBLIC)
  elseif(NOT sources AND NOT ARG_PROTO)
    add_library(jackdaw_${NAME} INTERFACE)
    set(kind INTERFACE)
  else()
    add_library(jackdaw_${NAME} STATIC)
    target_link_libraries(jackdaw_${NAME} PRIVATE jackdaw_options)
    set(kind PUBLIC)
  endif()
  target_include_directories(jackdaw_${NAME} ${kind} ${CMAKE_SOURCE_DIR}/include)
  if(kind STREQUAL "PUBLIC")
    target_include_directories(jackdaw_${NAME} PRIVATE ${CMAKE_SOURCE_DIR}/src/${PRIVATE})
  endif()
  list(FIND ARG_LINKS ASIO asio)
  list(REMOVE_ITEM ARG_LINKS ASIO)
  target_link_libraries(jackdaw_${NAME} ${kind} ${ARG_LINKS})
  if(sources)
    jackdaw_add_sources(${NAME} jackdaw_${NAME} ${sources})
  endif()
  if(asio GREATER -1 AND kind STREQUAL "PUBLIC")
    if(NOT CMAKE_UNITY_BUILD)
      target_precompile_headers(jackdaw_${NAME} PRIVATE ${CMAKE_SOURCE_DIR}/src/net/asio_pch.hpp)
    endif()
  endif()
  if(ARG_PROTO)
    # Protobuf headers stay at the module's edge: only its own sources see them, as "raft.pb.h".
    set(out ${CMAKE_BINARY_DIR}/generated/${NAME})
    file(MAKE_DIRECTORY ${out})
    get_filename_component(stem ${ARG_PROTO} NAME_WE)
    get_filename_component(proto_dir ${CMAKE_SOURCE_DIR}/src/${SOURCES}/${ARG_PROTO} DIRECTORY)
    add_custom_command(OUTPUT ${out}/${stem}.pb.cc ${out}/${stem}.pb.h
      COMMAND protobuf::protoc --cpp_out=${out} -I${proto_dir} ${CMAKE_SOURCE_DIR}/src/${SOURCES}/${ARG_PROTO}
      DEPENDS ${CMAKE_SOURCE_DIR}/src/${SOURCES}/${ARG_PROTO})
    jackdaw_generate_early(jackdaw_${NAME} proto ${out}/${stem}.pb.cc)
    set_source_files_properties(${out}/${stem}.pb.cc PROPERTIES COMPILE_OPTIONS -w)
    target_include_directories(jackdaw_${NAME} PRIVATE ${out})
  endif()
endfunction()

# jackdaw_generate_early(TARGET STEP FILE...): adds generated files to TARGET. Without a target of its own, the generator
# would wait for every library that TARGET links, and so would every unit that depends on TARGET.
function(jackdaw_generate_early TARGET STEP)
  add_custom_target(${TARGET}_${STEP} DEPENDS ${ARGN})
  add_dependencies(${TARGET} ${TARGET}_${STEP})
  if(TARGET ${TARGET}_cold)
    add_dependencies(${TARGET}_cold ${TARGET}_${STEP})
  endif()
  target_sources(${TARGET} PRIVATE ${ARGN})
endfunction()

# The generated half of the protocol module: descriptions in, structs and codecs out, in the build directory.
function(jackdaw_protocol_messages)
  set(out ${CMAKE_BINARY_DIR}/generated/protocol)
  set(dir ${CMAKE_SOURCE_DIR}/src/protocol)
  file(GLOB descriptions CONFIGURE_DEPENDS ${dir}/messages/*.msg)
  file(GLOB generator CONFIGURE_DEPENDS ${dir}/generator/*.py)
  set(sources ${out}/apis.cpp ${out}/error_codes.cpp)
  list(TRANSFORM sources REPLACE "([^/]+)\\.cpp$" "jackdaw/protocol/\\1.hpp" OUTPUT_VARIABLE headers)
  list(APPEND headers ${out}/jackdaw/protocol/all_messages.hpp ${out}/jackdaw/protocol/all_arrays.hpp
    ${out}/jackdaw/protocol/error_fields.hpp ${out}/jackdaw/protocol/partition_rows.hpp)
  foreach(description ${descriptions})
    get_filename_component(stem ${description} NAME_WE)
    list(APPEND sources ${out}/${stem}.cpp)
    list(APPEND headers ${out}/jackdaw/protocol/messages/${stem}.hpp)
  endforeach()
  add_custom_command(OUTPUT ${out}/generated.stamp
    BYPRODUCTS ${sources} ${headers}  # named, so that what includes a changed header is built in the same run
    COMMAND ${Python3_EXECUTABLE} ${dir}/generate.py ${out} ${dir}/errors.txt ${descriptions}
    COMMAND ${CMAKE_COMMAND} -E touch ${out}/generated.stamp
    DEPENDS ${dir}/generate.py ${generator} ${dir}/errors.txt ${descriptions})
  add_custom_target(jackdaw_generate DEPENDS ${out}/generated.stamp)
  set_source_files_properties(${sources} PROPERTIES GENERATED ON)
  add_library(jackdaw_messages OBJECT)
  set_target_properties(jackdaw_messages PROPERTIES UNITY_BUILD ON)
  target_link_libraries(jackdaw_messages PRIVATE jackdaw_options Boost::headers)
  target_include_directories(jackdaw_messages PRIVATE ${CMAKE_SOURCE_DIR}/include ${out} ${dir})
  jackdaw_add_sources(messages jackdaw_protocol ${sources})
  add_dependencies(jackdaw_messages jackdaw_generate)
  target_sources(jackdaw_protocol PRIVATE $<TARGET_OBJECTS:jackdaw_messages>)
  target_include_directories(jackdaw_protocol PUBLIC ${out})
  add_dependencies(jackdaw_protocol jackdaw_generate)
endfunction()

# The Kafka records that only the migration module uses.
function(jackdaw_migration_messages)
  set(out ${CMAKE_BINARY_DIR}/generated/migration)
  set(dir ${CMAKE_SOURCE_DIR}/src/migration)
  file(GLOB descriptions CONFIGURE_DEPENDS ${dir}/messages/*.msg)
  file(GLOB generator CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/src/protocol/generator/*.py)
  list(TRANSFORM descriptions REPLACE "^.*/([^/]+)\\.msg$" "${out}/jackdaw/protocol/messages/\\1.hpp" OUTPUT_VARIABLE headers)
  add_custom_command(OUTPUT ${out}/codecs.cpp ${headers}
    COMMAND ${Python3_EXECUTABLE} ${dir}/generate.py ${out} ${descriptions}
    DEPENDS ${dir}/generate.py ${generator} ${descriptions})
  jackdaw_generate_early(jackdaw_migration messages ${out}/codecs.cpp)
  set_source_files_properties(${out}/codecs.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON
    INCLUDE_DIRECTORIES ${CMAKE_SOURCE_DIR}/src/protocol)
  target_include_directories(jackdaw_migration PUBLIC ${out})
endfunction()

# The conversion between the records of the metadata log and their messages, which src/metadata/wire_conversion.cpp includes.
function(jackdaw_metadata_conversion)
  set(out ${CMAKE_BINARY_DIR}/generated/metadata)
  set(dir ${CMAKE_SOURCE_DIR}/src/metadata)
  set(generated ${out}/wire_declarations.inc ${out}/wire_definitions.inc)
  add_custom_command(OUTPUT ${generated}
    COMMAND ${Python3_EXECUTABLE} ${dir}/generate_conversion.py ${dir}/metadata.proto ${out}
    DEPENDS ${dir}/generate_conversion.py ${dir}/metadata.proto)
  jackdaw_generate_early(jackdaw_metadata conversion ${generated})
endfunction()

# The only object that depends on the version and the commit.
function(jackdaw_build_info)
  set(out ${CMAKE_BINARY_DIR}/generated/build_info.cpp)
  add_custom_target(jackdaw_commit BYPRODUCTS ${out} COMMENT "Checking the commit"
    COMMAND ${CMAKE_COMMAND} -D VERSION=${PROJECT_VERSION} -D OUTPUT=${out} -P ${CMAKE_SOURCE_DIR}/cmake/build_info.cmake)
  add_library(jackdaw_build_info OBJECT ${out})
  set_target_properties(jackdaw_build_info PROPERTIES UNITY_BUILD OFF)
  target_include_directories(jackdaw_build_info PRIVATE ${CMAKE_SOURCE_DIR}/include)
  target_link_libraries(jackdaw_build_info PRIVATE jackdaw_options)
endfunction()

# jackdaw_program(NAME MODULE): bin/NAME from src/MODULE/main.cpp.
function(jackdaw_program NAME MODULE)
  add_executable(${NAME} ${CMAKE_SOURCE_DIR}/src/${MODULE}/main.cpp)
  target_link_libraries(${NAME} PRIVATE jackdaw_${MODULE} jackdaw_build_info jackdaw_options)
  target_link_options(${NAME} PRIVATE ${JACKDAW_STATIC_LIBSTDCXX})
  if(MOLD AND CMAKE_BUILD_TYPE STREQUAL "Release" AND NOT JACKDAW_SANITIZE)
    # The CLI links much of the broker that it never calls, and many template instances are identical.
    target_link_options(${NAME} PRIVATE -Wl,--gc-sections -Wl,--icf=safe)
  endif()
endfunction()

# jackdaw_test(NAME SOURCES files... LINKS libs...): a GoogleTest program that ctest runs whole.
function(jackdaw_test NAME)
  cmake_parse_arguments(ARG "" "" "SOURCES;LINKS" ${ARGN})
  if(NOT ARG_SOURCES)
    return()
  endif()
  add_executable(${NAME} ${ARG_SOURCES})
  jackdaw_units(${NAME})
  target_include_directories(${NAME} PRIVATE ${CMAKE_SOURCE_DIR}/tests)
  target_link_libraries(${NAME} PRIVATE ${ARG_LINKS} GTest::gtest GTest::gtest_main GTest::gmock jackdaw_options)
  # Tests had better compile fast, above all under a sanitizer. Only those of random sequences run longer than they
  # compile.
  if(NAME MATCHES "^property_")
    target_compile_options(${NAME} PRIVATE -O1
      $<$<CXX_COMPILER_ID:GNU>:-Wno-array-bounds;-Wno-stringop-overflow>)  # GCC misreads strings there
    jackdaw_precompiled_test(${NAME} O1)
  else()
    target_compile_options(${NAME} PRIVATE -O0)
    jackdaw_precompiled_test(${NAME} O0)
  endif()
  jackdaw_link_hot_first(${NAME})
  add_test(NAME ${NAME} COMMAND ${NAME})
  set_tests_properties(${NAME} PROPERTIES TIMEOUT 1200)  # seconds; a sanitizer makes them five times as slow
  if(NAME MATCHES "^property_")
    # A fixed batch, as of the simulator: who changes nothing gets no other answer. Run the program itself for other ones.
    set_tests_properties(${NAME} PROPERTIES ENVIRONMENT RC_PARAMS=seed=1)
  endif()
endfunction()

# jackdaw_python_test(NAME SCRIPT): CTest reports it as skipped if unittest skips every case, or if it exits with 77.
# Tests use the python3 on the PATH, which can be newer than the one that the build found.
function(jackdaw_python_test NAME SCRIPT)
  file(STRINGS ${SCRIPT} uses_unittest REGEX "unittest\\.main\\(" LIMIT_COUNT 1)
  if(uses_unittest)
    set(verbose -v)  # prints the reasons for skipping
  endif()
  add_test(NAME ${NAME} COMMAND python3 ${SCRIPT} ${verbose})
  # A match overrides the exit status, so the expression covers the whole output. A docstring adds a line to its case.
  set(skipped_case "([^\n]*\\)\n)?[^\n]* \\.\\.\\. skipped [^\n]*\n")
  set_tests_properties(${NAME} PROPERTIES SKIP_RETURN_CODE 77
    SKIP_REGULAR_EXPRESSION "^(${skipped_case})+\n-+\nRan [^\n]*\n\nOK \\(skipped=[0-9]+\\)\n$")
endfunction()

# CTest gets two slots per core, and a test takes one by default: system tests mostly wait for timers and other processes.
# This reserves a whole core for each test that the current directory has added so far.
function(jackdaw_reserve_core_per_test)
  get_directory_property(tests TESTS)
  set_tests_properties(${tests} PROPERTIES PROCESSORS 2)
endfunction()

# jackdaw_divided_test(NAME COUNT): ctest runs the program in so many parts, named NAME, NAME-2 and so on, side by side.
function(jackdaw_divided_test NAME COUNT)
  foreach(part RANGE 2 ${COUNT})
    add_test(NAME ${NAME}-${part} COMMAND ${NAME})
    math(EXPR index "${part} - 1")
    set_tests_properties(${NAME}-${part} PROPERTIES TIMEOUT 1200
      ENVIRONMENT "GTEST_TOTAL_SHARDS=${COUNT};GTEST_SHARD_INDEX=${index}")
  endforeach()
  set_tests_properties(${NAME} PROPERTIES ENVIRONMENT "GTEST_TOTAL_SHARDS=${COUNT};GTEST_SHARD_INDEX=0")
endfunction()

# jackdaw_embed_protos(TARGET FOLDER): defines embedded_files() of src/schema/protobuf/embedded_files.hpp with the .proto
# files below FOLDER.
function(jackdaw_embed_protos TARGET FOLDER)
  set(dir ${CMAKE_SOURCE_DIR}/${FOLDER})
  file(GLOB_RECURSE names CONFIGURE_DEPENDS RELATIVE ${dir} ${dir}/*.proto)
  set(rows "")
  foreach(name ${names})
    file(READ ${dir}/${name} text)
    string(APPEND rows "{\"${name}\", R\"embedded(${text})embedded\"},\n")
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${dir}/${name})
  endforeach()
  set(out ${CMAKE_BINARY_DIR}/generated/embedded_files.cpp)
  file(CONFIGURE OUTPUT ${out} @ONLY CONTENT [[
#include "protobuf/embedded_files.hpp"
namespace jackdaw::schema::proto {
std::span<const embedded_file> embedded_files() noexcept {
  static constexpr embedded_file files[] = {
@rows@};
  return files;
}
}
]])
  target_sources(${TARGET} PRIVATE ${out})
endfunction()

# jackdaw_tools(): src/cli/tools/kafka_NAME.cpp is the tool kafka-NAME. Sets JACKDAW_TOOLS to these names, and lists them
# for tools.cpp. The folder is a unit of its own, so that a change of a tool doesn't compile the verbs.
function(jackdaw_tools)
  file(GLOB sources CONFIGURE_DEPENDS RELATIVE ${CMAKE_SOURCE_DIR} src/cli/tools/*.cpp)
  foreach(source ${sources})
    if(NOT source IN_LIST JACKDAW_ALONE)
      set_source_files_properties(${source} PROPERTIES UNITY_GROUP tools)
    endif()
    if(source MATCHES "/(kafka_[a-z_]+)\\.cpp$")
      string(APPEND rows "JACKDAW_TOOL(${CMAKE_MATCH_1})\n")
      list(APPEND names ${CMAKE_MATCH_1})
    endif()
  endforeach()
  file(CONFIGURE OUTPUT ${CMAKE_BINARY_DIR}/generated/cli/tool_list.inc CONTENT "${rows}")
  target_include_directories(jackdaw_cli PRIVATE ${CMAKE_BINARY_DIR}/generated/cli)
  list(TRANSFORM names REPLACE "_" "-")
  set(JACKDAW_TOOLS ${names} PARENT_SCOPE)
endfunction()
