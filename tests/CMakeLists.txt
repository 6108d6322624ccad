# tests/unit/MODULE/*.cpp -> unit_MODULE; tests/property/MODULE/*_test.cpp -> property_MODULE (RapidCheck).
# tests/support is what several tests share: the simulated disk, builders.
file(GLOB support CONFIGURE_DEPENDS support/*.cpp)
if(support)
  add_library(jackdaw_test_support STATIC ${support})
  target_include_directories(jackdaw_test_support PUBLIC ${CMAKE_CURRENT_SOURCE_DIR})
  target_link_libraries(jackdaw_test_support PUBLIC jackdaw_log PRIVATE jackdaw_options)
else()
  add_library(jackdaw_test_support INTERFACE)
endif()

find_package(GTest REQUIRED)
find_path(RAPIDCHECK_INCLUDE rapidcheck.h REQUIRED)
find_library(RAPIDCHECK_LIBRARY rapidcheck REQUIRED)

# The broker's core without its features. It comes first, so that unit_broker sets the shared source's unity group.
jackdaw_test(unit_broker_core SOURCES unit/broker_core/core_test.cpp unit/broker_core/no_features.cpp
  unit/broker/test_cluster.cpp
  LINKS jackdaw_broker_node jackdaw_test_support)
target_include_directories(unit_broker_core PRIVATE ${CMAKE_SOURCE_DIR}/src/broker)
set_target_properties(unit_broker_core PROPERTIES UNITY_BUILD_MODE BATCH)

foreach(module base metrics audit writeback protocol events log raft replica placement schema metadata storage link tier restore migration registry controller coordinator security broker pacing disk net http object_store admin console app cli)
  file(GLOB sources CONFIGURE_DEPENDS unit/${module}/*.cpp)
  jackdaw_test(unit_${module} SOURCES ${sources} LINKS jackdaw_${module} jackdaw_test_support)
  if(TARGET unit_${module})
    target_include_directories(unit_${module} PRIVATE ${CMAKE_SOURCE_DIR}/src/${module})  # private headers, where a test needs one
  endif()
  file(GLOB sources CONFIGURE_DEPENDS property/${module}/*_test.cpp)
  jackdaw_test(property_${module} SOURCES ${sources} LINKS jackdaw_${module} jackdaw_test_support ${RAPIDCHECK_LIBRARY})
  if(TARGET property_${module})
    target_include_directories(property_${module} PRIVATE ${CMAKE_SOURCE_DIR}/src/${module})
  endif()
endforeach()

# Its `client` is net's. The other tests of unit_net call their own so.
set_source_files_properties(unit/net/client_test.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
target_link_libraries(unit_net PRIVATE jackdaw_net_client)
target_link_libraries(unit_app PRIVATE jackdaw_net_client)
target_link_libraries(unit_cli PRIVATE jackdaw_http jackdaw_registry)  # a registry to ask

# `./dev test --quick` runs the tests with this label, here and in golden and system. Compiling them takes most of its time.
set_tests_properties(unit_base unit_protocol unit_log unit_raft unit_replica unit_metadata unit_controller unit_coordinator
  property_log property_raft property_metadata PROPERTIES LABELS quick)

jackdaw_divided_test(unit_broker 3)
jackdaw_reserve_core_per_test()

# Only in this file: with the path in their flags, clones could not share the tests' objects through ccache.
set_source_files_properties(support/source_path.cpp PROPERTIES COMPILE_DEFINITIONS JACKDAW_SOURCE_DIR="${CMAKE_SOURCE_DIR}")

foreach(dir golden fuzz system console compatibility sim tidy)
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${dir}/CMakeLists.txt)
    add_subdirectory(${dir})
  endif()
endforeach()
