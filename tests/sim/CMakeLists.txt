# The simulator (docs/development/simulator.md): a library, and a program that runs scenarios with seeds.
file(GLOB sources CONFIGURE_DEPENDS *.cpp)
list(FILTER sources EXCLUDE REGEX "/main\\.cpp$")
add_library(jackdaw_sim STATIC ${sources})
jackdaw_units(jackdaw_sim)
target_compile_options(jackdaw_sim PRIVATE $<$<CONFIG:Release>:-Og>)  # in CI it compiles for longer than it runs
target_include_directories(jackdaw_sim PUBLIC ${CMAKE_SOURCE_DIR}/tests ${CMAKE_SOURCE_DIR}/src/broker)
target_link_libraries(jackdaw_sim PUBLIC jackdaw_broker jackdaw_test_support PRIVATE jackdaw_options fmt::fmt Boost::json)

# The product's connections between nodes, compiled again without their system calls, which transport/ replaces.
set(net ${CMAKE_SOURCE_DIR}/src/net)
file(GLOB transport CONFIGURE_DEPENDS ${net}/peer_*.cpp transport/*.cpp)
list(REMOVE_ITEM transport ${net}/peer_socket.cpp)
list(APPEND transport ${net}/frame_reader.cpp ${net}/ip_address.cpp ${net}/sasl_login.cpp
  ${net}/source_link.cpp ${net}/source_errors.cpp)
target_sources(jackdaw_sim PRIVATE ${transport})
set_source_files_properties(${transport} PROPERTIES UNITY_GROUP transport)
target_include_directories(jackdaw_sim PRIVATE ${CMAKE_SOURCE_DIR}/src)
target_link_libraries(jackdaw_sim PRIVATE spdlog::spdlog)

# Functions between the broker and its cores that a planted mistake may change (plants_of_controllers.cpp and others).
set(alter_partition _ZN7jackdaw10controller15alter_partitionERKNS_8metadata5imageERKNS_8protocol23alter_partition_requestERKNS_13broker_configE)
set(eligible _ZN7jackdaw7replica16partition_leader8eligibleENS_6strongINS_13broker_id_tagEiLin1EEEb)
set(settings_of_brokers _ZN7jackdaw11coordinator19settings_of_brokersB5cxx11ERKNS_8metadata5imageE)
set(coordinator_ids _ZN7jackdaw10controller21allocate_producer_idsERKNS_8metadata5imageE)
set(last_stable _ZNK7jackdaw3log13partition_log18last_stable_offsetENS_14strong_ordinalINS_10offset_tagElLl0EEE)
set(share_write _ZN7jackdaw11coordinator14share_requests5writeERKNSt7__cxx1112basic_stringIcSt11char_traitsIcESaIcEEESt6vectorINS_8metadata22share_partition_changeESaISC_EEmRNS0_19coordinator_effectsE)
set(reconcile _ZN7jackdaw6broker7storage9reconcileERKNS_8metadata5imageERKSt3setINS2_17topic_name_and_idESt4lessIS7_ESaIS7_EENS_6strongINS_13broker_id_tagEiLin1EEENS_12timestamp_msENS_4uuidE)
set(place_to_compare _ZN7jackdaw7replica16place_to_compareENS_14strong_ordinalINS_10offset_tagElLl0EEES3_m)
set(find_difference _ZN7jackdaw7replica15find_differenceERKNS0_15compared_piecesE)
set(registry_answer _ZN7jackdaw8registry14rest_interface6answerERKNS0_14registry_tableERKNS0_9rest_callENS_12timestamp_msERKSt8functionIFbNS0_12needed_rightESt17basic_string_viewIcSt11char_traitsIcEEEE)
set(registry_replay _ZN7jackdaw8registry14registry_table6replayERKNS_8metadata15registry_changeE)
set(registry_records _ZNK7jackdaw8registry14registry_table15for_each_recordERKSt8functionIFvNS_8metadata15registry_changeEEE)
set(registry_may_change _ZN7jackdaw8registry10may_changeERKNS0_9rest_callE)
set(has_its_directory _ZN7jackdaw8metadata17has_its_directoryERKNS0_15partition_stateERKNS0_17broker_registeredE)
set(elect_leaders _ZN7jackdaw10controller13elect_leadersERKNS_8metadata5imageERKNS_8protocol21elect_leaders_requestERKNS_13broker_configERKSt3mapISt4pairINS_4uuidENS_6strongINS_16partition_id_tagEiLi0EEEESC_INSF_INS_13broker_id_tagEiLin1EEENS0_10log_extentESt4lessISK_ESaISD_IKSK_SL_EEESM_ISI_ESaISD_IKSI_SR_EEE)
set(register_broker _ZN7jackdaw10controller15register_brokerERKNS_8metadata5imageERKNS0_12registrationENS_6strongINS_16broker_epoch_tagElLln1EEEb)
set(propose_isr _ZN7jackdaw7replica16partition_leader11propose_isrENSt6chrono10time_pointINS_10steady_tagENS2_8durationIlSt5ratioILl1ELl1000000000EEEEEEb)
set(isr_refused _ZN7jackdaw7replica16partition_leader11isr_refusedEmNSt6chrono10time_pointINS_10steady_tagENS2_8durationIlSt5ratioILl1ELl1000000000EEEEEE)
set(restore_client_batch _ZN7jackdaw8protocol20restore_client_batchERNS0_13mutable_batchERNS0_13record_readerE)
set(assign_replicas _ZN7jackdaw10controller15assign_replicasERKNS_8metadata5imageERKNS_8protocol31assign_replicas_to_dirs_requestERKNS_13broker_configE)
set(alter_reassignments _ZN7jackdaw10controller19alter_reassignmentsERKNS_8metadata5imageERKNS_8protocol37alter_partition_reassignments_requestERKNS_13broker_configE)
set(local_retention _ZN7jackdaw3log19local_retention_jobC1ERKNS0_13partition_logERKNS0_12local_limitsE)
set(relation_to _ZN7jackdaw4tier11relation_toERKNS_8metadata10remote_logERKNS_3log13leader_epochsENS_14strong_ordinalINS_10offset_tagElLl0EEE)
set(load_index _ZN7jackdaw4tier10load_indexERNS0_12object_storeERKNS0_12log_locationERKNS_8metadata12remote_rangeE)
set(of_orphans _ZN7jackdaw4tier11cleanup_job10of_orphansERKNS0_12log_locationENS0_10sweep_viewENS_14strong_ordinalINS_10offset_tagElLl0EEERm)
set(promotion_verdict _ZN7jackdaw4link17promotion_verdictESt4spanIKNS0_18partition_progressELm18446744073709551615EES1_IKNS0_14source_offsetsELm18446744073709551615EENSt6chrono8durationIlSt5ratioILl1ELl1000000000EEEE)
set(capped_offset _ZN7jackdaw4link13capped_offsetENS_8protocol22mirror_offsets_request13source_offsetENS_14strong_ordinalINS_10offset_tagElLl0EEE)
set(fork_point_of _ZN7jackdaw4link13fork_point_ofERKNS_8metadata10fork_pointERKNS0_14source_offsetsE)
set(has_led_since _ZN7jackdaw4raft13has_led_sinceERKNS0_9raft_nodeENSt6chrono10time_pointINS_10steady_tagENS4_8durationIlSt5ratioILl1ELl1000000000EEEEEE)
target_link_options(jackdaw_sim INTERFACE LINKER:--wrap=${alter_partition} LINKER:--wrap=${eligible}
  LINKER:--wrap=${last_stable} LINKER:--wrap=${share_write} LINKER:--wrap=${reconcile}
  LINKER:--wrap=${place_to_compare} LINKER:--wrap=${find_difference}
  LINKER:--wrap=${registry_answer} LINKER:--wrap=${registry_replay} LINKER:--wrap=${registry_records}
  LINKER:--wrap=${registry_may_change}
  LINKER:--wrap=${has_its_directory} LINKER:--wrap=${elect_leaders} LINKER:--wrap=${register_broker}
  LINKER:--wrap=${propose_isr} LINKER:--wrap=${restore_client_batch} LINKER:--wrap=${assign_replicas}
  LINKER:--wrap=${alter_reassignments} LINKER:--wrap=${has_led_since}
  LINKER:--wrap=${local_retention} LINKER:--wrap=${relation_to} LINKER:--wrap=${load_index} LINKER:--wrap=${of_orphans}
  LINKER:--wrap=${promotion_verdict} LINKER:--wrap=${capped_offset} LINKER:--wrap=${fork_point_of}
  LINKER:--wrap=${settings_of_brokers} LINKER:--wrap=${coordinator_ids})
set_source_files_properties(plants_of_schemas.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON
  COMPILE_DEFINITIONS "JACKDAW_REGISTRY_ANSWER=\"${registry_answer}\";JACKDAW_REGISTRY_REPLAY=\"${registry_replay}\";JACKDAW_REGISTRY_RECORDS=\"${registry_records}\";JACKDAW_REGISTRY_MAY_CHANGE=\"${registry_may_change}\"")
set_source_files_properties(plants_of_tiering.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON
  COMPILE_DEFINITIONS "JACKDAW_LOCAL_RETENTION=\"${local_retention}\";JACKDAW_RELATION_TO=\"${relation_to}\";JACKDAW_LOAD_INDEX=\"${load_index}\";JACKDAW_OF_ORPHANS=\"${of_orphans}\"")
set_source_files_properties(plants_of_links.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON
  COMPILE_DEFINITIONS "JACKDAW_PROMOTION_VERDICT=\"${promotion_verdict}\";JACKDAW_CAPPED_OFFSET=\"${capped_offset}\";JACKDAW_FORK_POINT_OF=\"${fork_point_of}\"")
set_source_files_properties(plants_of_fencing.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON
  COMPILE_DEFINITIONS "JACKDAW_HAS_LED_SINCE=\"${has_led_since}\"")
set_source_files_properties(plants_of_starts.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON
  COMPILE_DEFINITIONS "JACKDAW_RECONCILE=\"${reconcile}\"")
set_source_files_properties(plants_of_disks.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON
  COMPILE_DEFINITIONS "JACKDAW_HAS_ITS_DIRECTORY=\"${has_its_directory}\";JACKDAW_ELECT_LEADERS=\"${elect_leaders}\";JACKDAW_REGISTER_BROKER=\"${register_broker}\"")
set_source_files_properties(plants_of_questions.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON
  COMPILE_DEFINITIONS "JACKDAW_PROPOSE_ISR=\"${propose_isr}\";JACKDAW_ISR_REFUSED=\"${isr_refused}\";JACKDAW_RESTORE_CLIENT_BATCH=\"${restore_client_batch}\";JACKDAW_ASSIGN_REPLICAS=\"${assign_replicas}\";JACKDAW_ALTER_REASSIGNMENTS=\"${alter_reassignments}\"")
set_source_files_properties(plants_of_comparisons.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON
  COMPILE_DEFINITIONS "JACKDAW_PLACE_TO_COMPARE=\"${place_to_compare}\";JACKDAW_FIND_DIFFERENCE=\"${find_difference}\"")
set_source_files_properties(plants_of_coordinators.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON
  COMPILE_DEFINITIONS "JACKDAW_SETTINGS_OF_BROKERS=\"${settings_of_brokers}\";JACKDAW_COORDINATOR_IDS=\"${coordinator_ids}\"")
set_source_files_properties(plants_of_shares.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON
  COMPILE_DEFINITIONS "JACKDAW_SHARE_WRITE=\"${share_write}\"")
set_source_files_properties(plants_of_transactions.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON
  COMPILE_DEFINITIONS "JACKDAW_LAST_STABLE=\"${last_stable}\"")
set_source_files_properties(plants_of_controllers.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON
  COMPILE_DEFINITIONS "JACKDAW_ALTER_PARTITION=\"${alter_partition}\";JACKDAW_ELIGIBLE=\"${eligible}\"")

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
# A reconnect that took a second SYN must not delay the next one.
add_test(NAME sim_slow_reconnect COMMAND jackdaw-sim --once --as-found --seed 9102173 --scenario steady-hours --shape combined)
