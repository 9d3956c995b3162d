// SPDX-License-Identifier: Apache-2.0
#include "actors/base/repeated_warnings.hpp"

#include "actors/base/escaped_text.hpp"
#include "actors/base/timer.hpp"

#include <absl/strings/ascii.h>
#include <absl/strings/str_cat.h>

#include <algorithm>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

namespace atomix::actors {
namespace {

// Remote processes choose a part of these texts, which must not fill the memory.
constexpr std::size_t kinds_max = 1000;
constexpr std::size_t line_bytes_max = 4096;

bool belongs_to_word(char c) {
  return absl::ascii_isalnum(static_cast<unsigned char>(c)) || c == '.' || c == '_' || c == '-';
}

// Returns the end of the token at `at`: an IPv6 address in brackets, a word, or one other
// character.
std::size_t end_of_part(std::string_view sentence, std::size_t at) {
  const std::size_t closing = sentence[at] == '[' ? sentence.find(']', at) : std::string_view::npos;
  if (closing != std::string_view::npos) return closing + 1;
  std::size_t end = at;
  while (end < sentence.size() && belongs_to_word(sentence[end]))
    ++end;
  return std::max(end, at + 1);
}

// Removes numbers that stand alone, but keeps those in 10.0.0.7, [fd00::7] and n7.
std::string without_numbers(std::string_view sentence) {
  std::string kept;
  for (std::size_t at = 0; at < sentence.size();) {
    const std::size_t end = end_of_part(sentence, at);
    const std::string_view part = sentence.substr(at, end - at);
    const bool is_number = absl::ascii_isdigit(static_cast<unsigned char>(part.front()))
                           && part.find_first_not_of("0123456789") >= part.size() - 1;
    if (!is_number) kept += part;
    at = end;
  }
  return kept;
}

class repeated_warnings {
 public:
  repeated_warnings(caf::actor_system& system, log_sink log)
      : log_(std::move(log)), timer_(system, [this] { sum_up(); }) {}

  void say(severity level, const std::string& sentence) {
    if (level != severity::warning) return log_(level, sentence);
    std::string kind = without_numbers(sentence);
    if (kinds_.size() >= kinds_max && !kinds_.contains(kind)) kind.clear();
    const auto [one, is_new] = kinds_.try_emplace(std::move(kind));
    timer_.set(timer_.now() + gathering_time);
    if (is_new) return log_(level, sentence);
    one->second.last = sentence;
    ++one->second.count;
  }

 private:
  struct gathered {
    std::string last;
    std::size_t count = 0;  // similar warnings since the last line about them
  };

  void sum_up() {
    std::erase_if(kinds_, [](const auto& one) { return one.second.count == 0; });
    for (auto& [kind, all] : kinds_) {
      const std::string sum =
          absl::StrCat(" (", all.count, " like this in the last ", gathering_time.count(), " s)");
      log_(severity::warning, all.count == 1 ? all.last : all.last + sum);
      all.count = 0;
    }
    if (!kinds_.empty()) timer_.set(timer_.now() + gathering_time);
  }

  log_sink log_;
  std::map<std::string, gathered> kinds_;
  timer timer_;
};

}  // namespace

log_sink gather_repeated_warnings(caf::actor_system& system, log_sink log) {
  if (log.discards()) return log;
  const auto warnings = std::make_shared<repeated_warnings>(system, std::move(log));
  return [warnings](severity level, const std::string& sentence) {
    warnings->say(level, escaped(sentence, line_bytes_max));
  };
}

}  // namespace atomix::actors
