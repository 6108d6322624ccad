# Real processes, real clients. `ctest -L system` runs these only; kill_nine.py --rounds 50, kill_nine_groups.py
# --rounds 50, node_failures.py --rounds 20 and random_operations.py --seeds 500 are the long runs of their tests.
file(GLOB scripts CONFIGURE_DEPENDS */*_test.py)
foreach(script ${scripts})
  get_filename_component(stem ${script} NAME_WE)
  jackdaw_python_test(system_${stem} ${script})
  list(APPEND system_tests system_${stem})
endforeach()

set(kill_nine python3 ${CMAKE_CURRENT_SOURCE_DIR}/faults/kill_nine.py --startup-limit 5)
add_test(NAME system_kill_nine COMMAND ${kill_nine})
add_test(NAME system_kill_nine_flush COMMAND ${kill_nine} --flush)
list(APPEND system_tests system_kill_nine system_kill_nine_flush)
set(kill_nine_groups python3 ${CMAKE_CURRENT_SOURCE_DIR}/faults/kill_nine_groups.py)
add_test(NAME system_kill_nine_groups COMMAND ${kill_nine_groups})
add_test(NAME system_kill_nine_groups_flush COMMAND ${kill_nine_groups} --flush)
list(APPEND system_tests system_kill_nine_groups system_kill_nine_groups_flush)
add_test(NAME system_node_failures COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/faults/node_failures.py)
list(APPEND system_tests system_node_failures)
set(random_operations python3 ${CMAKE_CURRENT_SOURCE_DIR}/faults/random_operations.py)
add_test(NAME system_random_operations COMMAND ${random_operations} --seed 328 --seeds 2 --steps 40)
add_test(NAME system_random_operations_3 COMMAND ${random_operations} --nodes 3 --seed 327 --steps 20)
list(APPEND system_tests system_random_operations system_random_operations_3)

set_tests_properties(${system_tests} PROPERTIES LABELS system TIMEOUT 300 ENVIRONMENT JACKDAW_BIN=${CMAKE_BINARY_DIR}/bin)
set_property(TEST system_leader_failover_test APPEND PROPERTY LABELS quick)

# These tests run their three nodes (support/three_nodes.py) with dedicated controllers. In all others, each node is both broker and
# controller. JACKDAW_SHAPE overrides the assignment.
set(dedicated cluster_cli_test controller_login_test random_operations_3 tools_cluster_test tools_groups_test)
list(TRANSFORM dedicated PREPEND system_)
set_property(TEST ${dedicated} APPEND PROPERTY ENVIRONMENT JACKDAW_DEFAULT_SHAPE=apart)
set_property(TEST ${dedicated} APPEND PROPERTY LABELS dedicated)

# A test's name selects its shard count, so that a failure is reproducible on any machine. JACKDAW_SHARDS overrides it.
set(shard_counts 1 2 5 16)
foreach(test ${system_tests})
  string(MD5 hash ${test})
  string(SUBSTRING ${hash} 0 1 digit)
  math(EXPR index "0x${digit} % 4")
  list(GET shard_counts ${index} shards)
  set_property(TEST ${test} APPEND PROPERTY ENVIRONMENT JACKDAW_DEFAULT_SHARDS=${shards})
endforeach()
