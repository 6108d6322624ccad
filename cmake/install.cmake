# What `cmake --install` puts below its prefix. Image and packages are made of the same.
#   programs   jackdawd, jackdaw, and the links and scripts by which jackdaw is one of Kafka's tools
#   samples    settings, the unit for systemd, rules and a dashboard for monitoring
#   manuals    man pages and completion. Only by `--component manuals`: the programs write them, and a cross-compiled
#              program can't run
include(GNUInstallDirs)

install(TARGETS jackdawd jackdaw COMPONENT programs)

# Called by the name of one of Kafka's tools, jackdaw is that tool.
list(JOIN JACKDAW_TOOLS " " tool_words)
string(CONFIGURE [[
  cmake_path(ABSOLUTE_PATH CMAKE_INSTALL_PREFIX OUTPUT_VARIABLE bin)
  cmake_path(APPEND bin "@CMAKE_INSTALL_BINDIR@")
  cmake_path(SET scripts NORMALIZE "${bin}/../libexec/jackdaw")
  file(RELATIVE_PATH program "${scripts}" "${bin}/jackdaw")
  foreach(tool @tool_words@)
    # The script has its own link, because the name in bin can belong to another program.
    file(INSTALL DESTINATION "${scripts}" TYPE PROGRAM MESSAGE_NEVER RENAME "${tool}.sh" FILES "@CMAKE_SOURCE_DIR@/packaging/kafka-tool.sh")
    file(CREATE_LINK "${program}" "$ENV{DESTDIR}${scripts}/${tool}" SYMBOLIC)
    list(APPEND CMAKE_INSTALL_MANIFEST_FILES "${scripts}/${tool}")
    set(links "${bin}/${tool}" "${bin}/${tool}.sh")
    set(targets jackdaw "../libexec/jackdaw/${tool}.sh")
    foreach(link wanted IN ZIP_LISTS links targets)
      set(target "")
      if(IS_SYMLINK "$ENV{DESTDIR}${link}")
        file(READ_SYMLINK "$ENV{DESTDIR}${link}" target)
      endif()
      if(EXISTS "$ENV{DESTDIR}${link}" AND NOT target STREQUAL "jackdaw" AND NOT target STREQUAL wanted)
        message(STATUS "Not replacing another program: $ENV{DESTDIR}${link}")
      else()
        file(CREATE_LINK "${wanted}" "$ENV{DESTDIR}${link}" SYMBOLIC)
        list(APPEND CMAKE_INSTALL_MANIFEST_FILES "${link}")
      endif()
    endforeach()
  endforeach()
]] code @ONLY)
install(CODE "${code}" COMPONENT programs)

install(FILES config/server.properties config/jackdaw.service config/manifest.schema.json
        DESTINATION ${CMAKE_INSTALL_DATADIR}/jackdaw COMPONENT samples)
install(DIRECTORY config/monitoring DESTINATION ${CMAKE_INSTALL_DATADIR}/jackdaw COMPONENT samples PATTERN "*_test.yml" EXCLUDE)

string(CONFIGURE [[
  file(REMOVE_RECURSE "@CMAKE_BINARY_DIR@/manuals")
  execute_process(COMMAND "@Python3_EXECUTABLE@" "@CMAKE_SOURCE_DIR@/packaging/manuals.py" "@CMAKE_RUNTIME_OUTPUT_DIRECTORY@"
    "@CMAKE_BINARY_DIR@/manuals" @tool_words@ COMMAND_ERROR_IS_FATAL ANY)
]] code @ONLY)
install(CODE "${code}" COMPONENT manuals EXCLUDE_FROM_ALL)
install(DIRECTORY ${CMAKE_BINARY_DIR}/manuals/ DESTINATION ${CMAKE_INSTALL_DATADIR} COMPONENT manuals EXCLUDE_FROM_ALL)

# The tarball's bin/jackdawd and bin/jackdaw.
add_executable(launcher packaging/launcher.cpp)
target_compile_options(launcher PRIVATE -Wall -Wextra ${JACKDAW_WERROR})
target_link_options(launcher PRIVATE -static -Wl,--gc-sections)
