# Release builds compile cold code at -O1, which takes less time than -O2. The data path stays at -O2:
# produce, fetch, replication, offset commits, transactions, share fetch, heartbeats and record validation. So does work
# that grows with the number of partitions: failover, log recovery and metrics scrapes.
#
# JACKDAW_COLD_<library> lists a library's cold sources, and JACKDAW_HOT_<library> lists the exceptions among them. Each entry
# is a regular expression for the end of a path, without ".cpp". A library with both kinds parses its headers twice, so a
# few cold files are not worth listing.
foreach(library admin app cli console events http link registry messages migration controller broker_events broker_handlers broker_links)
  set(JACKDAW_COLD_${library} ".*")
endforeach()

set(JACKDAW_HOT_messages
  apis error_codes ".*_header" peer_message envelope "forwarded_.*" api_versions metadata find_coordinator
  produce fetch list_offsets offset_for_leader_epoch alter_partition offset_commit offset_fetch ".*heartbeat"
  init_producer_id ".*txn.*" control_record_type_schema share_fetch share_acknowledge write_share_group_state)
set(JACKDAW_HOT_broker_handlers
  api_table api_versions metadata find_coordinator "produce.*" "fetch.*" list_offsets nodes
  group_commits offset_fetch group_membership consumer_groups streams_groups
  init_producer_id transactions marker_queue transaction_markers transaction_verification)
set(JACKDAW_HOT_controller alter_partition broker_states brokers partition_change partition_steps silent_brokers walks)
set(JACKDAW_HOT_admin batch_search json_scan page_builder record_requests)
set(JACKDAW_HOT_registry schemas_by_id)
set(JACKDAW_HOT_link "fetch.*" source_batches)
set(JACKDAW_HOT_broker_links "mirror_(fetch.*|appends|partitions)" link_metrics)
set(JACKDAW_HOT_migration batch_file log_scan state_fold)

set(JACKDAW_COLD_base "config/.*")
set(JACKDAW_COLD_broker_shares dead_letters share_offsets)
set(JACKDAW_COLD_broker_tiering checkpoints remote_logs sample_logs tiering_reports topic_restores)
set(JACKDAW_COLD_schema compatibility "tags/.*"
  "avro/(defaults|equality|links|parser|reasons|resolution|value_writer|writer)"
  "json/(comparison.*|content_model|differences|documents|loader.*|matching|uri)"
  "protobuf/(declarations|file_.*|option.*|printer|ranges|reference_imports|source|spelling|type_pool)")
set(JACKDAW_COLD_coordinator broker_settings "views/.*" ".*_describe" group_listings group_history consumer_conversion
  transaction_filter topology)

# jackdaw_cold_sources(OUT NAME SOURCE...): sets OUT to the cold sources of the library jackdaw_NAME.
function(jackdaw_cold_sources OUT NAME)
  set(found "")
  if(CMAKE_BUILD_TYPE STREQUAL "Release")
    foreach(source ${ARGN})
      # The directories above the checkout must not take part in the match.
      string(REGEX REPLACE "^.*/(src|generated)/" "/" path ${source})
      list(JOIN JACKDAW_COLD_${NAME} "|" cold)
      list(JOIN JACKDAW_HOT_${NAME} "|" hot)
      if(path MATCHES "/(${cold})\\.cpp$" AND NOT path MATCHES "/(${hot})\\.cpp$")
        list(APPEND found ${source})
      endif()
    endforeach()
  endif()
  set(${OUT} "${found}" PARENT_SCOPE)
endfunction()

# jackdaw_add_sources(NAME ARCHIVE SOURCE...): adds the sources to jackdaw_NAME. If only some are cold, jackdaw_NAME_cold
# compiles those with the same include paths and libraries, and their objects go into the static library ARCHIVE.
function(jackdaw_add_sources NAME ARCHIVE)
  set(target jackdaw_${NAME})
  if(JACKDAW_QUICK)
    jackdaw_add_quick_sources(${NAME} ${ARGN})
    return()
  endif()
  set(hot ${ARGN})
  jackdaw_cold_sources(cold ${NAME} ${ARGN})
  list(REMOVE_ITEM hot ${cold})
  if(hot)
    target_sources(${target} PRIVATE ${hot})
    set_property(TARGET ${ARCHIVE} APPEND PROPERTY JACKDAW_HOT_OBJECTS $<TARGET_OBJECTS:${target}>)
    jackdaw_precompiled_library(${target} ${NAME} O2)
  else()
    target_sources(${target} PRIVATE ${cold})
    target_compile_options(${target} PRIVATE -O1)
    jackdaw_precompiled_library(${target} ${NAME} O1)
  endif()
  jackdaw_units(${target})
  if(hot AND cold)
    add_library(${target}_cold OBJECT ${cold})
    jackdaw_units(${target}_cold)
    get_target_property(links ${target} LINK_LIBRARIES)
    target_link_libraries(${target}_cold PRIVATE ${links})
    target_include_directories(${target}_cold PRIVATE $<TARGET_PROPERTY:${target},INCLUDE_DIRECTORIES>)
    target_compile_options(${target}_cold PRIVATE -O1)
    jackdaw_precompiled_library(${target}_cold ${NAME} O1)
    add_dependencies(${target}_cold jackdaw_generate)
    target_sources(${ARCHIVE} PRIVATE $<TARGET_OBJECTS:${target}_cold>)
  endif()
endfunction()

# jackdaw_link_hot_first(PROGRAM): links the -O2 objects of the program's libraries before all others. The linker keeps the
# first copy of each inline function and template instance, and the data path must not get one compiled at -O1 or -O0.
function(jackdaw_link_hot_first PROGRAM)
  if(NOT CMAKE_BUILD_TYPE STREQUAL "Release")
    return()
  endif()
  get_target_property(pending ${PROGRAM} LINK_LIBRARIES)
  set(seen "")
  while(pending)
    list(POP_FRONT pending library)
    if(library MATCHES "^jackdaw_" AND NOT library IN_LIST seen)
      list(APPEND seen ${library})
      get_property(objects TARGET ${library} PROPERTY JACKDAW_HOT_OBJECTS)
      get_property(links TARGET ${library} PROPERTY INTERFACE_LINK_LIBRARIES)
      target_link_options(${PROGRAM} PRIVATE ${objects})
      list(APPEND pending ${links})
    endif()
  endwhile()
endfunction()
