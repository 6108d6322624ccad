# The house rules as tests, and two that the compiler and the linker decide: every public header compiles alone (those
# that a change may have broken: clang_tidy.py builds them), every library links whole against exactly what it declares.
set(tidy python3 ${CMAKE_CURRENT_SOURCE_DIR}/tidy.py)
foreach(rule layers folders calls coordinator sizes text names messages monitoring headers coroutines)
  add_test(NAME tidy_${rule} COMMAND ${tidy} ${rule})
endforeach()
add_test(NAME tidy_built COMMAND ${tidy} --build ${CMAKE_BINARY_DIR} built)
add_test(NAME tidy_selftest COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/selftest.py)
add_test(NAME tidy_selftest_messages COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/messages_test.py)
add_test(NAME tidy_changes COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/changes_test.py)

file(GENERATE OUTPUT ${CMAKE_CURRENT_BINARY_DIR}/link.cpp CONTENT "int main() { return 0; }\n")
foreach(module base metrics protocol events log raft replica schema metadata link tier migration registry controller coordinator security broker disk net http
    object_store admin console app cli)
  file(GLOB headers CONFIGURE_DEPENDS RELATIVE ${CMAKE_SOURCE_DIR}/include ${CMAKE_SOURCE_DIR}/include/jackdaw/${module}/*.hpp)
  set(sources)
  foreach(header ${headers})
    # One that its own source includes first is compiled alone by that, in preset dev and whenever clang-tidy looks at it.
    get_filename_component(name ${header} NAME_WE)
    file(GLOB_RECURSE own ${CMAKE_SOURCE_DIR}/src/${module}/${name}.cpp)
    if(own)
      list(GET own 0 own)
      file(STRINGS ${own} first REGEX "^#include" LIMIT_COUNT 1)
      if(first STREQUAL "#include \"${header}\"")
        continue()
      endif()
    endif()
    string(REPLACE "/" "_" stem ${header})
    set(source ${CMAKE_CURRENT_BINARY_DIR}/headers/${stem}.cpp)
    # Included twice: it must guard itself.
    file(GENERATE OUTPUT ${source} CONTENT "#include \"${header}\"\n#include \"${header}\"\n")
    list(APPEND sources ${source})
  endforeach()
  if(sources)
    add_library(tidy_headers_${module} OBJECT EXCLUDE_FROM_ALL ${sources})
    target_compile_options(tidy_headers_${module} PRIVATE -O0 -g0)
    set_target_properties(tidy_headers_${module} PROPERTIES UNITY_BUILD OFF)
    target_link_libraries(tidy_headers_${module} PRIVATE jackdaw_${module} jackdaw_options)
  endif()
endforeach()

if(JACKDAW_QUICK)
  return()  # it merges the libraries whose links are checked below
endif()

foreach(library base metrics protocol events log raft replica schema metadata tier migration registry controller coordinator security broker_context broker_partitions
    broker_clients broker_events broker_quorum broker_state broker_liveness broker_controller broker_coordinator broker_member
    broker_entry broker_handlers broker_metrics broker_node
    broker_audit broker_validation broker_shares broker_views broker_tiering broker_links disk net net_client http
    object_store admin console app cli)
  get_target_property(kind jackdaw_${library} TYPE)
  if(kind STREQUAL "STATIC_LIBRARY")
    add_executable(tidy_link_${library} ${CMAKE_CURRENT_BINARY_DIR}/link.cpp)
    target_link_libraries(tidy_link_${library} PRIVATE $<LINK_LIBRARY:WHOLE_ARCHIVE,jackdaw_${library}> jackdaw_options)
    add_test(NAME tidy_link_${library} COMMAND tidy_link_${library})
  endif()
endforeach()
target_sources(tidy_link_broker_node PRIVATE ${CMAKE_SOURCE_DIR}/tests/unit/broker_core/no_features.cpp)
target_include_directories(tidy_link_broker_node PRIVATE ${CMAKE_SOURCE_DIR}/src/broker)

# The compiler must refuse these examples: a header that forgets what it uses, a library that links what it doesn't declare.
set(examples ${CMAKE_CURRENT_SOURCE_DIR}/examples)
add_test(NAME tidy_selftest_header
  COMMAND ${CMAKE_CXX_COMPILER} -std=c++23 -fsyntax-only -include ${examples}/forgetful.hpp -xc++ ${examples}/undeclared.txt)
set_tests_properties(tidy_selftest_header PROPERTIES PASS_REGULAR_EXPRESSION "error: .*(.string. in namespace .std.|undeclared identifier .std.)")
add_test(NAME tidy_selftest_link
  COMMAND ${CMAKE_CXX_COMPILER} -std=c++23 -o ${CMAKE_CURRENT_BINARY_DIR}/undeclared -xc++ ${examples}/undeclared.txt)
set_tests_properties(tidy_selftest_link PROPERTIES PASS_REGULAR_EXPRESSION "undefined (reference|symbol)")
set_tests_properties(tidy_selftest_header tidy_selftest_link PROPERTIES ENVIRONMENT LC_ALL=C)
