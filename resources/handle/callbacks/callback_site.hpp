// SPDX-License-Identifier: Apache-2.0
/// \file Which callback of a user runs on this thread, and where its exception is reported.
/// Internal: installed only because other headers need it.
#pragma once

#include "raft/base/blocking.hpp"

#include <string>
#include <string_view>

namespace atomix {

/// Takes the log lines about exceptions of callbacks. Thread-safe.
class callback_log {
 public:
  callback_log() = default;
  callback_log(const callback_log&) = delete;
  callback_log& operator=(const callback_log&) = delete;
  virtual ~callback_log() = default;

  /// Logs the message; by default to standard error.
  virtual void log_exception(const std::string& sentence) const;
};

/// A place where the library calls a user's code. It owns nothing, so it costs no allocation.
struct callback_site {
  std::string_view kind;              ///< the subject of the log message, such as "A listener"
  std::string_view resource = {};     ///< the name of the resource; empty: not known
  const callback_log* log = nullptr;  ///< null: standard error
  bool may_throw = false;             ///< throwing is a documented way to fail, as for a task
  bool mutes = false;                 ///< see `muted_callbacks`
};

/// The innermost site that runs on this thread; null: none.
[[nodiscard]] const callback_site*& running_callback();

/// While it lives, this thread calls no continuation or listener. A killed process runs no more
/// code, but a simulated one must free its memory, which breaks its promises.
class muted_callbacks {
 public:
  muted_callbacks() : outer_(running_callback()) { running_callback() = &site_; }
  muted_callbacks(const muted_callbacks&) = delete;
  muted_callbacks& operator=(const muted_callbacks&) = delete;
  ~muted_callbacks() { running_callback() = outer_; }

 private:
  const callback_site site_{.kind = "A destructor", .mutes = true};
  const callback_site* outer_;
};

/// Writes `sentence` to the log of `site`. In a simulated run the listener gets it instead.
void report_exception(const callback_site& site, const std::string& sentence);

#ifdef ATOMIX_SIMULATION
/// Gets the exceptions of callbacks on this thread, except those of sites that may throw.
class callback_listener {
 public:
  callback_listener() = default;
  callback_listener(const callback_listener&) = delete;
  callback_listener& operator=(const callback_listener&) = delete;
  virtual ~callback_listener() = default;
  virtual void on_thrown(const std::string& sentence) = 0;
};
/// Sets the listener of this thread. Returns the previous one, or null.
callback_listener* listen_to_callbacks(callback_listener* listener);
#endif

}  // namespace atomix
