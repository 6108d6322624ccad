# The preset `quick`. Without optimization, most of a unit's time goes to the templates that its sources share, so each
# library is one unit, and the broker's small libraries share one. Names in the unnamed namespaces of a unit must differ.
set(JACKDAW_MERGED_FOLDERS
  "broker_(context|events|quorum|state|liveness|controller|coordinator|member|entry|metrics|statistics|audit|validation|shares|views)")
if(JACKDAW_QUICK)
  # A local name may equal one of another source in the unit. The other presets report real cases.
  target_compile_options(jackdaw_options INTERFACE -Wno-shadow)
endif()

# jackdaw_add_quick_sources(NAME SOURCE...): the counterpart of jackdaw_add_sources.
function(jackdaw_add_quick_sources NAME)
  get_target_property(earlier jackdaw_${NAME} SOURCES)
  if(NOT earlier)
    jackdaw_precompiled_library(jackdaw_${NAME} ${NAME} O0)
  endif()
  target_sources(jackdaw_${NAME} PRIVATE ${ARGN})
  jackdaw_units(jackdaw_${NAME} 1000)
endfunction()

# jackdaw_merge_folder(VARIABLE): if the library that VARIABLE names is merged, makes it an alias and sets VARIABLE to the
# library that gets its sources.
function(jackdaw_merge_folder VARIABLE)
  if(${VARIABLE} MATCHES "^${JACKDAW_MERGED_FOLDERS}$")
    add_library(jackdaw_${${VARIABLE}} INTERFACE)
    target_link_libraries(jackdaw_${${VARIABLE}} INTERFACE jackdaw_broker_merged)
    set(${VARIABLE} broker_merged PARENT_SCOPE)
  endif()
endfunction()
