// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/roles/assertions.hpp"

#include "sim/checker/history/brief.hpp"
#include "sim/guest/roles/json_line.hpp"

#include "raft/base/visible_text.hpp"

#include <absl/strings/str_cat.h>

namespace atomix::guest {

namespace {

constexpr const char* key_of_assertions = "antithesis_assert";

bool has_field(const checker::value& assertion, const char* field, const checker::value& expected) {
  return field_of(assertion, field) == expected;
}

std::string claim_of(const checker::value& assertion) {
  for (const char* field : {"message", "id"}) {
    const checker::value name = field_of(assertion, field);
    if (!name.is_nil() && !has_field(assertion, field, "")) return checker::plain_text_of(name);
  }
  return "an assertion without a message";
}

// Returns an empty text if the assertion can be judged.
std::string flaw_of(const checker::value& assertion) {
  const bool has_condition = !has_field(assertion, "assert_type", "reachability");
  if (has_condition && !has_field(assertion, "assert_type", "always")
      && !has_field(assertion, "assert_type", "sometimes"))
    return "assert_type must be always, sometimes or reachability";
  const auto is_boolean = [&assertion](const char* field) {
    return has_field(assertion, field, true) || has_field(assertion, field, false);
  };
  for (const char* field : {"hit", "must_hit"})
    if (!is_boolean(field)) return absl::StrCat(field, " must be true or false");
  const bool needs_condition = has_condition && has_field(assertion, "hit", true);
  return needs_condition && !is_boolean("condition") ? "condition must be true or false" : "";
}

std::string start_of_line(const std::string& line) {
  constexpr std::size_t shown_max = 300;
  return visible(line.substr(0, shown_max)) + (line.size() > shown_max ? "..." : "");
}

failed_assertion unreadable(const std::string& line, const std::string& flaw) {
  return {
      "assertions can be read",
      absl::StrCat(
          "it has written an assertion that cannot be read (", flaw, "): ", start_of_line(line))};
}

std::optional<failed_assertion> failure_or_hit(const std::string& line, context* node) {
  const checker::value message = object_in(line);
  if (message.is_nil()) return unreadable(line, "write each JSON object on one line");
  if (message.find(checker::value::word(key_of_assertions)) == nullptr) {
    if (field_of(message, "assert_type").is_nil()) return std::nullopt;
    return unreadable(line, absl::StrCat("put its fields under the key ", key_of_assertions));
  }
  const checker::value assertion = field_of(message, key_of_assertions);
  if (const std::string flaw = flaw_of(assertion); !flaw.empty()) return unreadable(line, flaw);
  const bool is_hit = has_field(assertion, "hit", true);
  const bool must_hit = has_field(assertion, "must_hit", true);
  const bool holds = has_field(assertion, "condition", true);
  const bool is_sometimes = has_field(assertion, "assert_type", "sometimes");
  if (must_hit && node != nullptr) {
    node->sometimes(
        is_hit && (!is_sometimes || holds),
        claim_of(assertion) + (is_sometimes ? "" : " is reached"));
  }
  const bool fails =
      has_field(assertion, "assert_type", "reachability") ? !must_hit : !is_sometimes && !holds;
  if (!is_hit || !fails) return std::nullopt;
  return failed_assertion{
      claim_of(assertion),
      "the assertion fails at " + checker::to_text(field_of(assertion, "location")) + " with "
          + checker::brief(field_of(assertion, "details"))};
}

}  // namespace

std::optional<failed_assertion> failure_in(const std::string& line) {
  return failure_or_hit(line, nullptr);
}

std::optional<failed_assertion> judge_assertion(const std::string& line, context& node) {
  return failure_or_hit(line, &node);
}

std::string warning_of_unfinished_assertion(const std::string& begun) {
  return "a guest has ended within a message for assertions, which is not judged. Write each "
         "message whole, with one call: "
         + start_of_line(begun);
}

}  // namespace atomix::guest
