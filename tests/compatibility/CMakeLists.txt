# The answers to wrong input, beside those of Apache Kafka that answers.txt records.
add_test(NAME compatibility_answers COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/answers_test.py)
set_tests_properties(compatibility_answers PROPERTIES LABELS system TIMEOUT 300 ENVIRONMENT JACKDAW_BIN=${CMAKE_BINARY_DIR}/bin)
