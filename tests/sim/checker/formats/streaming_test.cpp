// SPDX-License-Identifier: Apache-2.0
// A history that is read in pieces is the same as one that is read at once.
#include "sim/checker/formats/read_history.hpp"

#include <absl/strings/str_replace.h>
#include <gtest/gtest.h>

#include <algorithm>

namespace atomix::checker::streaming_test {
namespace {

constexpr const char* edn = R"(; a comment
{:process 0, :type :invoke, :f :write, :value ["é\n" 12345 #{:a} 1.5], :time 100}
#_{:dropped true} {:process :nemesis, :type :info, :f :start}
#jepsen.history.Op{:process 0 :type :ok :f :write :value ["é\n" 12345 #{:a} 1.5]}
{:process 1 :type :invoke :f :read :value nil}
{:process 1 :type :ok :f :read :value 123456789})";

text_stream::source pieces_of(std::string_view text) {
  return [text](char* into, std::size_t size) mutable {
    const std::size_t count = text.copy(into, size);
    text.remove_prefix(count);
    return count;
  };
}

TEST(streaming, pieces_of_any_size_give_the_same_history_or_error) {
  const std::string texts[] = {
      edn,
      std::string{"\xEF\xBB\xBF["} + edn + "]",
      std::string{edn} + "\n{:process 1 :type :invoke :f :read :value \"cut",
      R"([{"process": 0, "type": "invoke", "f": "read"}, {"process": 0, "type": "ok", "f": "read", "value": 17}])",
      R"({"p": 3, "f": "cas", "k": null, "a": [1, 2], "r": true, "call": 4, "ret": 7}
{"p": 3, "f": "read", "r": 2, "call": 8, "ret": 9})",
      "INFO  jepsen.util - 4\t:invoke\t:write\t3\nINFO  jepsen.util - 4\t:ok\t:write\t3\n"};
  std::size_t operations = 0;
  for (const std::string& text : texts) {
    const auto whole = read_history(text, "h");
    operations += whole.ok() ? whole->operations.size() : 0;
    // The first piece must show the format.
    for (std::size_t piece = 80; piece <= text.size(); ++piece) {
      text_stream stream{pieces_of(text), 0, piece};
      const auto pieced = read_history(stream, "h", {});
      ASSERT_EQ(pieced.status(), whole.status()) << piece << " bytes of " << text;
      ASSERT_TRUE(!whole.ok() || pieced->operations == whole->operations)
          << piece << " bytes of " << text;
    }
  }
  EXPECT_EQ(operations, 8U);
}

TEST(streaming, the_window_stays_small) {
  std::string text = "[";
  for (int i = 0; i < 10'000; ++i)
    text += "{:process 0 :type :invoke :f :read} {:process 0 :type :ok :f :read :value 1} ";
  text += "]";
  text_stream stream{pieces_of(text), text.size(), 1'000};
  std::size_t largest = 0;
  const auto note = [&](std::size_t, const operation&, std::size_t) {
    largest = std::max(largest, stream.window().size());
    return absl::OkStatus();
  };
  ASSERT_TRUE(read_operations(stream, "h", {}, note).ok());
  EXPECT_GT(largest, 0U);
  EXPECT_LT(largest, text.size() / 10);
}

// The events before the invalid byte are a history of their own, which must not get a verdict.
TEST(streaming, an_invalid_byte_is_an_error_in_any_piece) {
  std::string text;
  for (int i = 0; i < 100; ++i)
    text += "{:process 0 :type :invoke :f :read} {:process 0 :type :ok :f :read :value 1}\n";
  text += "\xe9";
  const std::string cause = "byte 7701 is not valid UTF-8. Save the file as UTF-8.";
  EXPECT_EQ(read_history(text, "h").status().message(), "h: line 101, column 1: " + cause);
  text_stream stream{pieces_of(text), text.size(), 1'000};
  EXPECT_EQ(read_history(stream, "h", {}).status().message(), "h: " + cause);
}

TEST(streaming, any_white_space_separates) {
  for (const char* space :
       {"\t", "\r", "\f", "\v", "\x1c", "\u00a0", "\u2003", "\u2028", "\u3000"}) {
    const std::string text =
        "{:process 1 :type :invoke :f :read} {:process 1 :type :ok :f :read :value [1 :a]}";
    const auto found = read_history(absl::StrReplaceAll(text, {{" ", space}}), "h");
    ASSERT_TRUE(found.ok()) << found.status();
    EXPECT_EQ(found->operations.at(0).result, value::of({1, value::word("a")}));
  }
}

}  // namespace
}  // namespace atomix::checker::streaming_test
