# The simulator (docs/development/simulator.md): a library, and a program that runs scenarios with seeds.
file(GLOB sources CONFIGURE_DEPENDS *.cpp)
list(FILTER sources EXCLUDE REGEX "/main\\.cpp$")
add_library(jackdaw_sim STATIC ${sources})
jackdaw_units(jackdaw_sim)
target_compile_options(jackdaw_sim PRIVATE $<$<CONFIG:Release>:-O1>)
jackdaw_precompiled_library(jackdaw_sim sim O1)
target_include_directories(jackdaw_sim PUBLIC ${CMAKE_SOURCE_DIR}/tests ${CMAKE_SOURCE_DIR}/src/broker)
target_link_libraries(jackdaw_sim PUBLIC jackdaw_broker jackdaw_pacing jackdaw_test_support PRIVATE jackdaw_options fmt::fmt Boost::json)

# The product's connections between nodes, compiled again without their system calls, which transport/ replaces.
set(net ${CMAKE_SOURCE_DIR}/src/net)
file(GLOB transport CONFIGURE_DEPENDS ${net}/peer_*.cpp transport/*.cpp)
list(REMOVE_ITEM transport ${net}/peer_socket.cpp)
list(APPEND transport ${net}/frame_reader.cpp ${net}/ip_address.cpp ${net}/sasl_login.cpp
  ${net}/outbound_connection.cpp ${net}/request_queue.cpp ${net}/source_link.cpp ${net}/source_errors.cpp)
target_sources(jackdaw_sim PRIVATE ${transport})
set_source_files_properties(${transport} PROPERTIES UNITY_GROUP transport)
target_include_directories(jackdaw_sim PRIVATE ${CMAKE_SOURCE_DIR}/src)
target_link_libraries(jackdaw_sim PRIVATE spdlog::spdlog)

# Functions between the broker and its cores that a planted mistake may change (plants_of_controllers.cpp and others).
# wrapped_symbols.hpp defines each symbol as JACKDAW_NAME.
macro(jackdaw_wrap NAME SYMBOL)
  target_link_options(jackdaw_sim INTERFACE LINKER:--wrap=${SYMBOL})
  string(APPEND wrapped_symbols "#define JACKDAW_${NAME} \"${SYMBOL}\"\n")
endmacro()
jackdaw_wrap(ALTER_PARTITION _ZN7jackdaw10controller15alter_partitionERKNS_8metadata5imageERKNS_8protocol23alter_partition_requestERKNS_13broker_configE)
jackdaw_wrap(ELIGIBLE _ZN7jackdaw7replica16partition_leader8eligibleENS_6strongINS_13broker_id_tagEiLin1EEEb)
jackdaw_wrap(SETTINGS_OF_BROKERS _ZN7jackdaw11coordinator19settings_of_brokersB5cxx11ERKNS_8metadata5imageE)
jackdaw_wrap(COORDINATOR_IDS _ZN7jackdaw10controller21allocate_producer_idsERKNS_8metadata5imageE)
jackdaw_wrap(LAST_STABLE _ZNK7jackdaw3log13partition_log18last_stable_offsetENS_14strong_ordinalINS_10offset_tagElLl0EEE)
jackdaw_wrap(SHARE_WRITE _ZN7jackdaw11coordinator14share_requests5writeERKNSt7__cxx1112basic_stringIcSt11char_traitsIcESaIcEEESt6vectorINS_8metadata22share_partition_changeESaISC_EEmRNS0_19coordinator_effectsE)
jackdaw_wrap(RECONCILE _ZN7jackdaw7storage16data_directories9reconcileERKNS_8metadata5imageERKSt3setINS2_17topic_name_and_idESt4lessIS7_ESaIS7_EENS_6strongINS_13broker_id_tagEiLin1EEENS_12timestamp_msENS_4uuidE)
jackdaw_wrap(PLACE_TO_COMPARE _ZN7jackdaw7replica16place_to_compareENS_14strong_ordinalINS_10offset_tagElLl0EEES3_m)
jackdaw_wrap(FIND_DIFFERENCE _ZN7jackdaw7replica15find_differenceERKNS0_15compared_piecesE)
jackdaw_wrap(ADD_TO_COPY _ZN7jackdaw3log10range_copy3addERKNS0_14source_batchesE)
jackdaw_wrap(REGISTRY_ANSWER _ZN7jackdaw8registry14rest_interface6answerERKNS0_14registry_tableERKNS0_9rest_callENS_12timestamp_msERKSt8functionIFbNS0_12needed_rightESt17basic_string_viewIcSt11char_traitsIcEEEE)
jackdaw_wrap(REGISTRY_REPLAY _ZN7jackdaw8registry14registry_table6replayERKNS_8metadata15registry_changeE)
jackdaw_wrap(REGISTRY_RECORDS _ZNK7jackdaw8registry14registry_table15for_each_recordERKSt8functionIFvNS_8metadata15registry_changeEEE)
jackdaw_wrap(REGISTRY_MAY_CHANGE _ZN7jackdaw8registry10may_changeERKNS0_9rest_callE)
jackdaw_wrap(HAS_ITS_DIRECTORY _ZN7jackdaw8metadata17has_its_directoryERKNS0_15partition_stateERKNS0_17broker_registeredE)
jackdaw_wrap(ELECT_LEADERS _ZN7jackdaw10controller13elect_leadersERKNS_8metadata5imageERKNS_8protocol21elect_leaders_requestERKNS_13broker_configERKSt3mapISt4pairINS_4uuidENS_6strongINS_16partition_id_tagEiLi0EEEESC_INSF_INS_13broker_id_tagEiLin1EEENS0_10log_extentESt4lessISK_ESaISD_IKSK_SL_EEESM_ISI_ESaISD_IKSI_SR_EEE)
jackdaw_wrap(REGISTER_BROKER _ZN7jackdaw10controller15register_brokerERKNS_8metadata5imageERKNS0_12registrationENS_6strongINS_16broker_epoch_tagElLln1EEEb)
jackdaw_wrap(PROPOSE_ISR _ZN7jackdaw7replica16partition_leader11propose_isrENSt6chrono10time_pointINS_10steady_tagENS2_8durationIlSt5ratioILl1ELl1000000000EEEEEEbSt4spanIKNS_6strongINS_13broker_id_tagEiLin1EEELm18446744073709551615EE)
jackdaw_wrap(ASSIGN_REPLICAS _ZN7jackdaw10controller15assign_replicasERKNS_8metadata5imageERKNS_8protocol31assign_replicas_to_dirs_requestERKNS_13broker_configE)
jackdaw_wrap(ALTER_REASSIGNMENTS _ZN7jackdaw10controller19alter_reassignmentsERKNS_8metadata5imageERKNS_8protocol37alter_partition_reassignments_requestERKNS_13broker_configE)
jackdaw_wrap(LOCAL_RETENTION _ZN7jackdaw3log19local_retention_jobC1ERKNS0_13partition_logERKNS0_12local_limitsE)
jackdaw_wrap(RELATION_TO _ZN7jackdaw4tier11relation_toERKNS_8metadata10remote_logERKNS_3log13leader_epochsENS_14strong_ordinalINS_10offset_tagElLl0EEE)
jackdaw_wrap(LOAD_INDEX _ZN7jackdaw4tier10load_indexERNS0_12object_storeERKNS0_12log_locationERKNS_8metadata12remote_rangeE)
jackdaw_wrap(OF_ORPHANS _ZN7jackdaw4tier11cleanup_job10of_orphansERKNS0_12log_locationENS0_10sweep_viewENS_14strong_ordinalINS_10offset_tagElLl0EEERNS0_15sweep_remainderE)
jackdaw_wrap(IS_DUE _ZNK7jackdaw4tier17deletion_schedule6is_dueENS0_13deletion_waitENS_12timestamp_msES3_)
jackdaw_wrap(FIND_RIVAL _ZN7jackdaw4tier10find_rivalERKNS_8metadata12remote_claimESt4spanIS3_Lm18446744073709551615EE)
jackdaw_wrap(HAS_CLAIMED_ADDRESS _ZN7jackdaw8metadata19has_claimed_addressERKNS0_5imageERKNS0_17broker_registeredE)
jackdaw_wrap(PROMOTION_VERDICT _ZN7jackdaw4link17promotion_verdictESt4spanIKNS0_18partition_progressELm18446744073709551615EES1_IKNS0_14source_offsetsELm18446744073709551615EENSt6chrono8durationIlSt5ratioILl1ELl1000000000EEEE)
jackdaw_wrap(CAPPED_OFFSET _ZN7jackdaw4link13capped_offsetENS_8protocol22mirror_offsets_request13source_offsetENS_14strong_ordinalINS_10offset_tagElLl0EEE)
jackdaw_wrap(FIND_UNCOPIED_OUTPUT _ZN7jackdaw4link20find_uncopied_outputERKNS_8metadata5imageERKSt3mapINSt7__cxx1112basic_stringIcSt11char_traitsIcESaIcEEESt6vectorINS0_14source_offsetsESaISD_EESt4lessIvESaISt4pairIKSB_SF_EEERKS5_INS_4uuidESC_INS0_18partition_progressESaISQ_EESG_ISP_ESaISI_IKSP_SS_EEE)
jackdaw_wrap(FORK_POINT_OF _ZN7jackdaw4link13fork_point_ofERKNS_8metadata10fork_pointERKNS0_14source_offsetsE)
jackdaw_wrap(HAS_LED_SINCE _ZN7jackdaw4raft13has_led_sinceERKNS0_9raft_nodeENSt6chrono10time_pointINS_10steady_tagENS4_8durationIlSt5ratioILl1ELl1000000000EEEEEE)
jackdaw_wrap(MERGE_COMMITS _ZN7jackdaw11coordinator13merge_commitsESt4spanIKPKNS_8metadata17offsets_committedELm18446744073709551615EEPKNS0_11group_tableE)
# Only called, not wrapped.
string(APPEND wrapped_symbols "#define JACKDAW_ISR_REFUSED \"_ZN7jackdaw7replica16partition_leader11isr_refusedEmNSt6chrono10time_pointINS_10steady_tagENS2_8durationIlSt5ratioILl1ELl1000000000EEEEEE\"\n")
file(CONFIGURE OUTPUT ${CMAKE_BINARY_DIR}/generated/sim/wrapped_symbols.hpp CONTENT "#pragma once\n${wrapped_symbols}")
target_include_directories(jackdaw_sim PRIVATE ${CMAKE_BINARY_DIR}/generated/sim)

add_executable(jackdaw-sim main.cpp)
target_link_libraries(jackdaw-sim PRIVATE jackdaw_sim jackdaw_options fmt::fmt)
jackdaw_link_hot_first(jackdaw-sim)
target_compile_definitions(jackdaw_sim PRIVATE JACKDAW_SCENARIOS="${CMAKE_CURRENT_SOURCE_DIR}/scenarios")

# Every scenario runs in two topologies, and the first run is repeated to check that it is deterministic. The seed
# depends only on the name, so a new scenario does not change the other tests. `.ci/full simulator` uses fresh seeds.
file(GLOB scenarios CONFIGURE_DEPENDS scenarios/*.txt)
foreach(file ${scenarios})
  get_filename_component(name ${file} NAME_WLE)
  string(MD5 digest ${name})
  string(SUBSTRING ${digest} 0 4 digest)
  math(EXPR seed "0x${digest}")
  math(EXPR next_seed "${seed} + 1")
  add_test(NAME sim_combined_${name} COMMAND jackdaw-sim --as-found --seed ${seed} --scenario ${name} --shape combined)
  add_test(NAME sim_apart_${name} COMMAND jackdaw-sim --once --as-found --seed ${next_seed} --scenario ${name} --shape apart)
  set_tests_properties(sim_combined_${name} sim_apart_${name} PROPERTIES TIMEOUT 300)
endforeach()

add_test(NAME sim_tiered_retries COMMAND jackdaw-sim --once --as-found --seeds 20 --scenario tiered-retries)
# A failed upload takes effect after a sweep has passed its offsets.
add_test(NAME sim_late_upload COMMAND jackdaw-sim --once --as-found --seed 18 --scenario tiered-unclean)

file(GLOB unit_tests CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/tests/unit/sim/*.cpp)
jackdaw_test(unit_sim SOURCES ${unit_tests} LINKS jackdaw_sim)

# These runs end during a leader change and during a metadata log truncation.
add_test(NAME sim_late_election COMMAND jackdaw-sim --once --as-found --seed 63064 --scenario directories --shape combined)
add_test(NAME sim_late_truncation COMMAND jackdaw-sim --once --as-found --seed 63097 --scenario short-cuts --shape combined)

# The first markers after a quorum recovery go to a broker that cannot respond yet.
add_test(NAME sim_recovery_markers COMMAND jackdaw-sim --once --as-found --seed 11 --scenario quorum-loss-old-protocol)
# A recovery loses commits that have written only some of their markers.
add_test(NAME sim_partial_commits COMMAND jackdaw-sim --once --as-found --seed 3 --scenario quorum-loss-partial-commits)
# A preferred election reaches a dedicated controller before the leader has connected to it.
add_test(NAME sim_early_handover COMMAND jackdaw-sim --once --as-found --seed 811001797 --scenario handovers --shape apart)
# A reconnect that took a second SYN must not delay the next one.
add_test(NAME sim_slow_reconnect COMMAND jackdaw-sim --once --as-found --seed 9102173 --scenario steady-hours --shape combined)
# DeleteRecords expires a segment before its uploader has seen the commit.
add_test(NAME sim_expired_upload COMMAND jackdaw-sim --once --as-found --seed 714000228 --scenario tiered-lifecycle --shape apart)
# A new replica moves between directories before its first directory is assigned, on a broker with a replaced disk.
add_test(NAME sim_early_directory_move COMMAND jackdaw-sim --once --as-found --seed 4 --scenario healing-disks --shape apart)
# A standby controller becomes active after it has seen two brokers restart.
add_test(NAME sim_restarted_brokers COMMAND jackdaw-sim --once --as-found --seed 81012 --scenario handovers --shape apart)
# A batch waits for its verification until its transaction is aborted and the next one has begun.
add_test(NAME sim_abandoned_batch COMMAND jackdaw-sim --once --as-found --seed 81020 --scenario reused-sequences --shape combined)
# The last leader of a partition with two replicas gets a new disk, and the other replica is killed.
add_test(NAME sim_replaced_last_leader COMMAND jackdaw-sim --once --as-found --seed 915000121 --scenario unregistered)

jackdaw_reserve_core_per_test()
