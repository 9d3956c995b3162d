// SPDX-License-Identifier: Apache-2.0
/// \file What the verbs of `atomix tasks` share.
#pragma once

#include "resources/tasks/tasks.hpp"

#include <array>

#include "tools/cli/resources/resource_verbs.hpp"
#include "tools/cli/resources/tasks_work.hpp"

namespace atomix::tools::tasks_command {

using text = std::optional<std::string>;

struct arguments : work_arguments {
  bool wait = false;
  bool replace = false;
  bool takes_all = false;
  std::chrono::milliseconds delay{0};
  std::chrono::milliseconds every{0};
  text at;
  text task;
  std::string key;
  std::uint64_t number = 0;  // 0: none was given
  std::uint64_t after = 0;
  std::uint64_t limit = 0;  // 0: all
  // Absent: the default, or no change.
  text tries;
  text pause;
  text pause_max;
  text time_limit;
  text key_lifetime;
};
using strings = tasks<>;
using task_verbs = resource_verbs<strings, arguments>;

inline std::string name_of(task_stage stage) {
  constexpr std::array stages{"waiting", "delayed", "assigned", "failed"};
  return stages.at(static_cast<std::size_t>(stage));
}

void add_submit(task_verbs& verbs);

}  // namespace atomix::tools::tasks_command
