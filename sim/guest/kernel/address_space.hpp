// SPDX-License-Identifier: Apache-2.0
/// \file The heap and the shared mappings of a process, and its code that may have breakpoints. The
/// real kernel alone knows the other mappings.
#pragma once

#include "sim/guest/files/open_file.hpp"
#include "sim/guest/tracing/code_file.hpp"

#include <cstddef>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace atomix::guest {

class aio_context;

template <class Object>
struct mapping {
  address begin = 0;
  address end = 0;
  word offset = 0;
  std::shared_ptr<Object> object;
};

template <class Object>
class mapping_list {
 public:
  void add(const mapping<Object>& added) {
    remove(added.begin, added.end);
    all_.push_back(added);
  }
  void remove(address begin, address end) {
    for (const mapping<Object>& cut : overlapping(begin, end)) {
      std::erase_if(all_, [&cut](const mapping<Object>& each) { return each.begin == cut.begin; });
      if (cut.begin < begin) all_.push_back({cut.begin, begin, cut.offset, cut.object});
      if (cut.end > end) all_.push_back({end, cut.end, cut.offset + end - cut.begin, cut.object});
    }
  }
  [[nodiscard]] std::vector<mapping<Object>> overlapping(address begin, address end) const {
    std::vector<mapping<Object>> found;
    for (const mapping<Object>& each : all_)
      if (each.begin < end && begin < each.end) found.push_back(each);
    return found;
  }
  [[nodiscard]] const std::vector<mapping<Object>>& all() const { return all_; }

 private:
  std::vector<mapping<Object>> all_;
};

using shared_mapping = mapping<memory_object>;

struct named_code {
  std::string name;  ///< the path by which guests know it
  std::shared_ptr<code_file> file;
};

/// A fork copies it, as it copies the breakpoints.
struct address_space {
  /// Nothing is mapped there any more.
  void remove(address begin, address end) {
    shared.remove(begin, end);
    code.remove(begin, end);
  }

  mapping_list<memory_object> shared;
  mapping_list<const named_code> code;
  bool has_new_code = true;  ///< `code` may lack some
  std::size_t armed_holds =
      0;  ///< so many of `node_places::armed_instructions` have had a breakpoint
  /// The entries of the auxiliary vector that say where the simulator has mapped code.
  std::map<word, word> place_of_program;
  std::string auxiliary_vector;  ///< as the program has got it, with its last entry
  bool has_loader = false;       ///< false for a static program
  address heap_begin = 0;
  address heap_end = 0;  ///< what `brk` returns
  /// By the addresses of their rings. A fork inherits none.
  std::map<address, std::shared_ptr<aio_context>> aio_contexts;
};

}  // namespace atomix::guest
