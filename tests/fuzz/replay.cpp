// SPDX-License-Identifier: Apache-2.0
// Calls a target with every file of its corpus, without a fuzzer: what was found once stays found.
#include "tests/fuzz/replay.hpp"

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <map>
#include <string>
#include <vector>

namespace {

using atomix::fuzz::target_function;

std::map<std::string, target_function>& targets() {
  static std::map<std::string, target_function> by_name;
  return by_name;
}

std::vector<std::filesystem::path> files_in(const std::filesystem::path& directory) {
  std::vector<std::filesystem::path> files;
  for (const auto& each : std::filesystem::directory_iterator{directory})
    files.push_back(each.path());
  std::sort(files.begin(), files.end());
  return files;
}

void run(target_function target, const std::filesystem::path& path) {
  std::ifstream file{path, std::ios::binary};
  // No more than the bytes of the file: reading beyond them shall be noticed.
  std::vector<char> bytes{std::istreambuf_iterator<char>{file}, {}};
  bytes.shrink_to_fit();
  // Said first: a target that fails ends the process.
  std::fprintf(stderr, "%s\n", path.c_str());
  target(reinterpret_cast<const std::uint8_t*>(bytes.data()), bytes.size());
}

}  // namespace

bool atomix::fuzz::add_target(const char* name, target_function function) {
  return targets().emplace(name, function).second;
}

int main(int argc, char** argv) {
  if (argc != 3 || !targets().contains(argv[1]) || !std::filesystem::is_directory(argv[2])) {
    std::fprintf(stderr, "Usage: %s TARGET FOLDER\nPlays all files in the folder.\n", argv[0]);
    return 2;
  }
  const auto files = files_in(argv[2]);
  for (const auto& file : files)
    run(targets().at(argv[1]), file);
  return files.empty() ? 1 : 0;
}
