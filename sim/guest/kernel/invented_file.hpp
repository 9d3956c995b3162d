// SPDX-License-Identifier: Apache-2.0
/// \file One made-up file, and the functions that make up those with statistics.
#pragma once

#include "sim/guest/kernel/node_state.hpp"

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>

namespace atomix::guest {

struct invented_file {
  [[nodiscard]] static invented_file with_text(std::string content) {
    return {S_IFREG | 0444, std::move(content)};
  }
  /// Its text is made when it is opened.
  [[nodiscard]] static invented_file made_by(std::string path, std::function<std::string()> make) {
    return {.open = [path = std::move(path), make = std::move(make)](int) {
      return make_text_file(path, make());
    }};
  }
  [[nodiscard]] static invented_file link_to(std::string target) {
    return {S_IFLNK | 0777, std::move(target)};
  }

  mode_t mode = S_IFREG | 0444;
  std::string text = {};  ///< or the target of a link
  std::function<std::shared_ptr<open_file>(int flags)> open = {};
};

/// By their paths.
using invented_files = std::map<std::string, invented_file>;

/// Adds the files of /proc/net that list sockets.
void add_socket_lists(const node_state& node, invented_files& all);
/// Adds the files of /proc that describe the host and its load.
void add_statistics(node_state& node, invented_files& all);
/// Adds `stat`, `statm` and `status` to the directory of a process. `first` is its first thread.
void add_statistics_of_process(
    const thread& first, const std::string& directory, invented_files& all);
/// Adds the same for process 1, which only adopts orphans, and its name and arguments.
void add_statistics_of_init(const std::string& directory, invented_files& all);

}  // namespace atomix::guest
