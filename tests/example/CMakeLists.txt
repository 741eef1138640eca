cmake_minimum_required(VERSION 4.4)
project(example CXX)

find_package(zdfs REQUIRED)
add_executable(example example.cc)
target_link_libraries(example PRIVATE zdfs::client)
