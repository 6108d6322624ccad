# What `cmake --install` puts below its prefix. Image and packages are made of the same.
include(GNUInstallDirs)

install(TARGETS jackdawd jackdaw)

# Called by the name of one of Kafka's tools, jackdaw is that tool: src/cli/tools/kafka_log_dirs.cpp is kafka-log-dirs.
file(GLOB tools CONFIGURE_DEPENDS RELATIVE ${CMAKE_SOURCE_DIR}/src/cli/tools ${CMAKE_SOURCE_DIR}/src/cli/tools/kafka_*.cpp)
list(TRANSFORM tools REPLACE "\\.cpp$" "")
list(TRANSFORM tools REPLACE "_" "-")
foreach(tool ${tools})
  foreach(name ${tool} ${tool}.sh)
    install(CODE "file(CREATE_LINK jackdaw \$ENV{DESTDIR}\${CMAKE_INSTALL_PREFIX}/${CMAKE_INSTALL_BINDIR}/${name} SYMBOLIC)")
  endforeach()
endforeach()
