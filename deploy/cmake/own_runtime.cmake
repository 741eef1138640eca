# The programs must run on a Debian whose C++ library is older than the compiler. So they carry
# their own, and hide it from Debian's libraries, which keep using theirs.
add_link_options(-static-libstdc++ LINKER:--exclude-libs=libstdc++.a)

# An exception may pass through Debian's libraries, so all unwind the stack with Debian's libgcc.
# But that lacks new functions for arithmetic. The linker finds them in GCC's archive first.
string(APPEND CMAKE_CXX_STANDARD_LIBRARIES " -l:libstdc++.a -lgcc")
