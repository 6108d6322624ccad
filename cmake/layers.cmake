# Reads src/layers.txt. A library links the libraries whose headers it may include.
#
#   JACKDAW_MODULES           the modules
#   JACKDAW_FOLDERS_OF_NAME   the folders of the module NAME
#   JACKDAW_LINKS_OF_NAME     the libraries of a row. Its slashes and dots become underscores in NAME.
function(jackdaw_read_layers)
  set(table ${CMAKE_SOURCE_DIR}/src/layers.txt)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${table})
  file(STRINGS ${table} rows REGEX "^(module|folder|file) ")
  foreach(row ${rows})
    string(REGEX MATCH "^([a-z]+) ([^:]+):([^#]*)" row "${row}")
    set(kind ${CMAKE_MATCH_1})
    set(path ${CMAKE_MATCH_2})
    string(REPLACE "/" "_" links "${CMAKE_MATCH_3}")
    separate_arguments(links UNIX_COMMAND "${links}")
    string(MAKE_C_IDENTIFIER ${path} name)
    list(TRANSFORM links PREPEND jackdaw_ OUTPUT_VARIABLE JACKDAW_LINKS_OF_${name})
    if(kind STREQUAL "module")
      list(APPEND JACKDAW_MODULES ${name})
    elseif(kind STREQUAL "folder" AND path MATCHES "^(.+)/(.+)$")
      list(APPEND JACKDAW_FOLDERS_OF_${CMAKE_MATCH_1} ${CMAKE_MATCH_2})
    endif()
  endforeach()
  get_cmake_property(results VARIABLES)
  list(FILTER results INCLUDE REGEX "^JACKDAW_(MODULES|FOLDERS_OF_|LINKS_OF_)")
  return(PROPAGATE ${results})
endfunction()
jackdaw_read_layers()
