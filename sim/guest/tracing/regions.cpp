// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/tracing/regions.hpp"

#include "sim/guest/base/real_file.hpp"

#include <absl/strings/str_cat.h>

#include <fstream>
#include <sstream>
#include <string_view>
#include <utility>

namespace atomix::guest {

std::vector<region> regions_of(pid_t process, region_details details) {
  constexpr std::string_view flags = "VmFlags:";
  std::ifstream maps{
      absl::StrCat("/proc/", process, details == region_details::usual ? "/maps" : "/smaps")};
  if (!maps) give_up("read the mappings of a guest", "Mount /proc");
  std::vector<region> all;
  for (std::string line; std::getline(maps, line);) {
    if (line.starts_with(flags) && all.back().flags.empty())
      all.back().flags = line.substr(flags.size());
    std::istringstream fields{line};
    region one;
    char dash = 0;
    std::string device;
    fields >> std::hex >> one.begin >> dash >> one.end >> one.rights >> one.offset >> device
        >> std::dec >> one.inode;
    if (!fields) continue;  // a detail, or the page of the kernel, whose address is negative
    std::getline(fields >> std::ws, one.path);
    if (one.inode != 0) one.file_id = absl::StrCat(device, " ", one.inode);
    all.push_back(std::move(one));
  }
  return all;
}

}  // namespace atomix::guest
