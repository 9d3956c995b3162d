// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/base/root_path.hpp"

#include <system_error>

namespace atomix::guest {

std::string resolve_in_root(const std::string& root, const std::string& path) {
  std::string done;
  std::string rest = path;
  for (int links_left = 40; rest.find_first_not_of('/') != std::string::npos;) {
    rest.erase(0, rest.find_first_not_of('/'));
    const std::string name = rest.substr(0, rest.find('/'));
    rest.erase(0, name.size());
    if (name == ".." && !done.empty()) done.erase(done.rfind('/'));
    if (name == "." || name == "..") continue;
    const std::filesystem::path next = std::filesystem::path{root + done} / name;
    if (!std::filesystem::is_symlink(next)) {
      done.append("/").append(name);
      continue;
    }
    if (links_left-- == 0) {
      throw std::filesystem::filesystem_error{
          "cannot follow", next, std::make_error_code(std::errc::too_many_symbolic_link_levels)};
    }
    rest.insert(0, std::filesystem::read_symlink(next));
    if (rest.starts_with('/')) done.clear();
  }
  return done.empty() ? "/" : done;
}

}  // namespace atomix::guest
