# Embeds the console's web files. They form a library of their own, so a changed page recompiles nothing else.
block()
  set(web ${CMAKE_SOURCE_DIR}/src/console/web)
  set(chart ${CMAKE_SOURCE_DIR}/third_party/chart.js/chart.umd.min.js)
  set(out ${CMAKE_BINARY_DIR}/generated/console_assets)
  set(generator ${CMAKE_SOURCE_DIR}/src/console/embed_console.py)
  file(GLOB_RECURSE files CONFIGURE_DEPENDS ${web}/*.html ${web}/*.js ${web}/*.css ${web}/*.svg)
  file(CONFIGURE OUTPUT ${out}.list CONTENT "${files}")  # changes when a file is removed
  add_custom_command(OUTPUT ${out}.cpp
    COMMAND ${Python3_EXECUTABLE} ${generator} ${out}.cpp ${web} ${chart}
    DEPENDS ${generator} ${out}.list ${files} ${chart})
  add_library(jackdaw_console_assets STATIC ${out}.cpp)
endblock()
set_target_properties(jackdaw_console_assets PROPERTIES UNITY_BUILD OFF)
target_include_directories(jackdaw_console_assets PRIVATE ${CMAKE_SOURCE_DIR}/src/console/service)
target_link_libraries(jackdaw_console PUBLIC jackdaw_console_assets)
