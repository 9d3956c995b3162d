// SPDX-License-Identifier: Apache-2.0
// host SERVERS PLUGIN...: loads, uses and unloads each plugin, twice. Nothing of it may stay open.
#include <dlfcn.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <functional>
#include <iostream>
#include <span>
#include <string>
#include <thread>

namespace {

// The kernel lists a thread for a moment after it was joined, with this flag.
bool is_exiting(const std::filesystem::directory_entry& thread) {
  constexpr unsigned exiting_flag = 4;
  std::ifstream stat{thread.path() / "stat"};
  std::string skipped;
  std::getline(stat, skipped, ')');
  for (int field = 3; field < 9; ++field)
    stat >> skipped;
  unsigned flags = 0;
  return !(stat >> flags) || (flags & exiting_flag) != 0;
}

std::ptrdiff_t threads_and_descriptors() {
  using std::filesystem::directory_iterator;
  return std::count_if(directory_iterator{"/proc/self/task"}, {}, std::not_fn(is_exiting))
         + std::distance(directory_iterator{"/proc/self/fd"}, {});
}

// A sanitizer starts a thread of its own with the first one. It opens pipes to a symbolizer when it
// first compares a report with its suppressions.
void let_a_sanitizer_start() {
  std::thread{[] {}}.join();
  using symbolizer = void (*)(void*, const char*, char*, std::size_t);
  const auto symbolize =
      reinterpret_cast<symbolizer>(::dlsym(RTLD_DEFAULT, "__sanitizer_symbolize_pc"));
  std::array<char, 64> name{};
  if (symbolize != nullptr) symbolize(__builtin_return_address(0), "%f", name.data(), name.size());
}

bool use(const char* path, const char* servers) {
  void* const plugin = ::dlopen(path, RTLD_NOW | RTLD_LOCAL);
  if (plugin == nullptr) {
    std::cerr << ::dlerror() << "\n";  // NOLINT(concurrency-mt-unsafe): there is one thread
    return false;
  }
  const auto count_call =
      reinterpret_cast<std::int64_t (*)(const char*)>(::dlsym(plugin, "count_call"));
  const std::int64_t count = count_call(servers);
  std::printf("call %s\n", std::to_string(count).c_str());
  return ::dlclose(plugin) == 0 && count > 0;
}

}  // namespace

int main(int argc, char** argv) {
  let_a_sanitizer_start();
  const std::ptrdiff_t before = threads_and_descriptors();
  for (int round = 0; round < 2; ++round) {
    for (const char* path : std::span{argv + 2, argv + argc}) {
      if (!use(path, argv[1])) return 1;
      if (threads_and_descriptors() == before) continue;
      std::cerr << path << " has left threads or descriptors\n";
      return 1;
    }
  }
  return 0;
}
