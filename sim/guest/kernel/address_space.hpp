// SPDX-License-Identifier: Apache-2.0
/// \file The shared mappings of a process. The real kernel alone knows the private ones.
#pragma once

#include "sim/guest/files/open_file.hpp"

#include <memory>
#include <vector>

namespace atomix::guest {

struct shared_mapping {
  address begin = 0;
  address end = 0;
  word offset = 0;
  std::shared_ptr<memory_object> object;
};

class address_space {
 public:
  void add(const shared_mapping& added) {
    remove(added.begin, added.end);
    all_.push_back(added);
  }
  void remove(address begin, address end) {
    for (const shared_mapping& cut : overlapping(begin, end)) {
      std::erase_if(all_, [&cut](const shared_mapping& each) { return each.begin == cut.begin; });
      if (cut.begin < begin) all_.push_back({cut.begin, begin, cut.offset, cut.object});
      if (cut.end > end) all_.push_back({end, cut.end, cut.offset + end - cut.begin, cut.object});
    }
  }
  [[nodiscard]] std::vector<shared_mapping> overlapping(address begin, address end) const {
    std::vector<shared_mapping> found;
    for (const shared_mapping& each : all_)
      if (each.begin < end && begin < each.end) found.push_back(each);
    return found;
  }

 private:
  std::vector<shared_mapping> all_;
};

}  // namespace atomix::guest
