// SPDX-License-Identifier: Apache-2.0
// host SERVERS PLUGIN...: loads, uses and unloads each plugin, twice. Nothing of it may stay open.
#include <dlfcn.h>

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <iostream>
#include <span>
#include <thread>

namespace {

std::ptrdiff_t threads_and_descriptors() {
  using std::filesystem::directory_iterator;
  return std::distance(directory_iterator{"/proc/self/task"}, {})
         + std::distance(directory_iterator{"/proc/self/fd"}, {});
}

// The kernel lists a thread for a moment after it was joined, and has no event for that.
bool returns_to(std::ptrdiff_t before) {
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds{10};
  while (threads_and_descriptors() != before && std::chrono::steady_clock::now() < deadline)
    std::this_thread::yield();
  return threads_and_descriptors() == before;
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
  std::cout << "call " << count << "\n";
  return ::dlclose(plugin) == 0 && count > 0;
}

}  // namespace

int main(int argc, char** argv) {
  std::thread{[] {}}.join();  // a sanitizer starts a thread of its own with the first one
  const std::ptrdiff_t before = threads_and_descriptors();
  for (int round = 0; round < 2; ++round) {
    for (const char* path : std::span{argv + 2, argv + argc}) {
      if (!use(path, argv[1])) return 1;
      if (returns_to(before)) continue;
      std::cerr << path << " has left threads or descriptors\n";
      return 1;
    }
  }
  return 0;
}
