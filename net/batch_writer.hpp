// SPDX-License-Identifier: Apache-2.0
/// \file Gathers the requests or responses of one turn in the buffer that is then sent. They may
/// exceed what a frame holds: a session that attaches again sends everything unanswered.
#pragma once

#include "net/call_messages.hpp"
#include "net/frame.hpp"

#include <optional>
#include <string>

namespace atomix::net {

template <class Command, class Query, class Other>
class batch_writer {
 public:
  void add(const Command& item);
  void add(const Query& item);
  /// Adds and returns an empty item of any kind. The caller fills it in before the next call to
  /// this writer.
  [[nodiscard]] Other& add();

  [[nodiscard]] bool empty() const { return frame_.empty(); }
  void clear();
  /// Returns all items in order as frames, and leaves the writer empty. A frame holds at most
  /// `bytes_max`, unless a single item is larger.
  [[nodiscard]] std::string take_frames(std::size_t bytes_max);

 private:
  /// Brings `frame_` up to date.
  void settle();

  std::string frame_;          // room for a header, then the items
  std::optional<Other> last_;  // not encoded yet
  std::size_t expected_bytes_ = 0;
};

using request_writer = batch_writer<command_request, query_request, wire::Request>;
using response_writer = batch_writer<command_reply, query_reply, wire::Response>;

}  // namespace atomix::net
