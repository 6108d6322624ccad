# The `console` stage of .ci/full runs the rest.
add_test(NAME console_browser COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run --project secured --grep-invert @full)
set_tests_properties(console_browser PROPERTIES LABELS console TIMEOUT 900 ENVIRONMENT JACKDAW_BIN=${CMAKE_BINARY_DIR}/bin)
set_tests_properties(console_browser PROPERTIES COST 1000)  # the longest test starts first
jackdaw_reserve_core_per_test()
