# Embeds the console's web files. They form a library of their own, so a changed page recompiles nothing else.
find_file(JACKDAW_CHART_JS NAMES chart.min.js chart.umd.js PATHS /usr/share/javascript/chart.js NO_DEFAULT_PATH
  DOC "The UMD build of Chart.js (Debian: libjs-chart.js)")
if(NOT JACKDAW_CHART_JS)
  message(FATAL_ERROR "Chart.js not found: run ./dev deps, install libjs-chart.js, or set JACKDAW_CHART_JS")
endif()

block()
  set(web ${CMAKE_SOURCE_DIR}/src/console/web)
  set(out ${CMAKE_BINARY_DIR}/generated/console_assets)
  set(generator ${CMAKE_SOURCE_DIR}/cmake/embed_console.py)
  file(GLOB_RECURSE files CONFIGURE_DEPENDS ${web}/*.html ${web}/*.js ${web}/*.css ${web}/*.svg)
  file(CONFIGURE OUTPUT ${out}.list CONTENT "${files}")  # changes when a file is removed
  add_custom_command(OUTPUT ${out}.cpp
    COMMAND ${Python3_EXECUTABLE} ${generator} ${out}.cpp ${web} ${JACKDAW_CHART_JS}
    DEPENDS ${generator} ${out}.list ${files} ${JACKDAW_CHART_JS})
  add_library(jackdaw_console_assets STATIC ${out}.cpp)
endblock()
set_target_properties(jackdaw_console_assets PROPERTIES UNITY_BUILD OFF)
target_include_directories(jackdaw_console_assets PRIVATE ${CMAKE_SOURCE_DIR}/src/console/service)
target_link_libraries(jackdaw_console PUBLIC jackdaw_console_assets)
