// SPDX-License-Identifier: Apache-2.0
/// \file The messages of the log writer.
#pragma once

#include "raft/core/step.hpp"

#include <absl/status/status.h>

#include <cstddef>
#include <functional>
#include <vector>

namespace atomix::actors {

struct save_order {
  raft::save_batch batch;
};
struct load_order {
  raft::load_request what;
};
/// From the disk worker: the write of `orders` orders has ended.
struct write_done {
  std::size_t orders = 0;
  raft::entry_id last;
  absl::Status result;
};
/// The disk has no room for these batches. Nothing was written.
struct write_postponed {
  std::size_t orders = 0;
  std::vector<raft::save_batch> batches;
  absl::Status why;
};
struct write_due {};
struct seal_due {};
/// Ends the log writer after it has sealed the log. `done` runs on the actors' thread.
struct closing_order {
  std::function<void()> done;
};
struct prepare_done {
  absl::Status result;
};

}  // namespace atomix::actors
