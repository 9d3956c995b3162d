// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/accidents/seed_note.hpp"

#include <unistd.h>

#include <array>
#include <atomic>
#include <cerrno>
#include <cstddef>

namespace atomix::testing {

/// Slots are reused and never freed, so a signal handler can walk them without a lock.
class seed_note::slot {
 public:
  static slot& take() {
    for (slot* each = newest; each != nullptr; each = each->next_) {
      if (!each->is_taken_.exchange(true)) return *each;
    }
    auto* const made = new slot;
    made->next_ = newest;
    while (!newest.compare_exchange_weak(made->next_, made)) {
    }
    return *made;
  }
  static void print_all(const char* event) {
    for (const slot* each = newest; each != nullptr; each = each->next_)
      each->print(event);
  }

  void release() {
    shown_ = nullptr;
    is_taken_ = false;
  }
  void set(const std::string& text) {
    page& other = pages_[shown_ == pages_.data() ? 1 : 0];
    other[text.copy(other.data(), other.size() - 1)] = '\0';
    shown_ = &other;
  }
  void print(const char* event) const {
    const page* const text = shown_;
    if (text == nullptr) return;
    for (const char* part : {"\natomix: the test ", event, " while it ", text->data()})
      print_at_once(part);
  }

 private:
  using page = std::array<char, 16'384>;
  static inline std::atomic<slot*> newest = nullptr;

  slot* next_ = nullptr;
  std::atomic<bool> is_taken_ = true;
  std::array<page, 2> pages_{};  // two pages, because a signal may interrupt a write to one
  std::atomic<const page*> shown_ = nullptr;
};

void print_at_once(std::string_view text) {
  while (!text.empty()) {
    const ssize_t written = TEMP_FAILURE_RETRY(::write(STDERR_FILENO, text.data(), text.size()));
    if (written <= 0) return;
    text.remove_prefix(static_cast<std::size_t>(written));
  }
}

std::string lines_to_run_again(const std::string& command) {
  return "  to play it again:\n    " + command + "\n";
}

seed_note::seed_note() : slot_(slot::take()) {}

seed_note::~seed_note() {
  slot_.release();
}

void seed_note::set(const std::string& activity, const std::string& command) {
  slot_.set(activity + "\n" + lines_to_run_again(command));
}

void seed_note::print(const char* event) const {
  slot_.print(event);
}

void seed_note::print_all(const char* event) {
  slot::print_all(event);
}

}  // namespace atomix::testing
