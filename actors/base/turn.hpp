// SPDX-License-Identifier: Apache-2.0
/// \file A turn of an actor handles all messages that wait for it. Their output is gathered, and
/// flushed once.
#pragma once

#include <utility>

namespace atomix::actors {

class turn {
 public:
  /// Records that there is output to flush when the turn ends.
  void gather() { gathered_ = true; }

  /// Call this after each message. It calls `flush` if the mailbox is empty and there is output.
  /// Otherwise the actor sends itself `End`, which queues behind the waiting messages and ends the
  /// turn, so output is never held forever.
  template <class End, class Actor, class Self, class Flush>
  void handled(Self self, Flush flush) {
    while (gathered_ && !end_queued_) {
      if (self->mailbox().empty()) {
        gathered_ = false;
        flush();
      } else {
        end_queued_ = true;
        self->send(Actor{self}, End{});
      }
    }
  }

  /// Call this when `End` arrives.
  template <class Flush>
  void ended(Flush flush) {
    end_queued_ = false;
    if (std::exchange(gathered_, false)) flush();
  }

 private:
  bool gathered_ = false;
  bool end_queued_ = false;
};

}  // namespace atomix::actors
