# All that needs no gRPC.
dfs_library(dfs_kube
  common/api.cc
  common/cluster_link.cc
  common/credentials.cc
  common/key_folder.cc
  common/mount_options.cc
  controller/controller.cc
  controller/reports.cc
  node/cgroups.cc
  node/group_change.cc
  node/mount_house.cc
  node/mount_logs.cc
  node/mount_probe.cc
  node/mount_start.cc
  node/upkeep.cc
  node/volume_mounts.cc
  servers/founding.cc
  servers/release.cc
  servers/renewal.cc
  servers/rollout.cc
  servers/secret_repair.cc
  servers/secrets.cc
  servers/server_pod.cc
  servers/shrink.cc
  servers/start_plan.cc
  servers/vault_keeper.cc)
target_link_libraries(dfs_kube
  PUBLIC dfs_cli dfs_session dfs_volumes
  PRIVATE dfs_join_token dfs_ticket dfs_web_request)

# pkg-config needs more than a minute for the dependencies of gRPC on Debian 13, and find_package()
# calls it too. So this file names the libraries itself.
find_library(GRPC grpc++)
find_program(PROTOC protoc)
find_program(GRPC_PLUGIN grpc_cpp_plugin)
if(NOT GRPC OR NOT PROTOC OR NOT GRPC_PLUGIN)
  message(STATUS "zdfs-kube needs gRPC, which deploy/packages.sh --kube installs")
  return()
endif()

foreach(name IN ITEMS csi registration)
  set(made ${name}.pb.cc ${name}.grpc.pb.cc)
  add_custom_command(OUTPUT ${made} ${name}.pb.h ${name}.grpc.pb.h
    COMMAND ${PROTOC} -I ${CMAKE_CURRENT_SOURCE_DIR}/csi --cpp_out=. --grpc_out=.
      --plugin=protoc-gen-grpc=${GRPC_PLUGIN} ${name}.proto
    DEPENDS csi/${name}.proto)
  # The sources of two protocols have the same private names, so they must not be joined.
  add_library(dfs_${name}_protocol STATIC ${made})
  target_include_directories(dfs_${name}_protocol SYSTEM PUBLIC ${CMAKE_CURRENT_BINARY_DIR})
  target_link_libraries(dfs_${name}_protocol PUBLIC ${GRPC} grpc gpr protobuf absl_synchronization)
  target_compile_options(dfs_${name}_protocol PRIVATE -fexceptions -w)
endforeach()

add_executable(zdfs-kube
  csi/controller_service.cc
  csi/node_service.cc
  csi/serving.cc
  zdfs_kube.cc)
target_link_libraries(zdfs-kube PRIVATE
  dfs_commands dfs_csi_protocol dfs_kube dfs_registration_protocol CLI11::CLI11)
# The Abseil of Debian 12 includes <ciso646>, which warns that it is obsolete.
target_compile_options(zdfs-kube PRIVATE -fexceptions -Wno-cpp)
