// SPDX-License-Identifier: Apache-2.0
#include "actors/history/value_text.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>
#include <optional>

namespace atomix::checker {
namespace {

// Returns the EDN escape of a control character or a surrogate. Some controls have short names.
std::string escaped(std::uint32_t code) {
  constexpr std::string_view named = "\"\"\\\\\nn\tt\rr";
  for (std::size_t i = 0; i < named.size(); i += 2) {
    if (code == static_cast<unsigned char>(named[i])) return {'\\', named[i + 1]};
  }
  constexpr std::string_view digits = "0123456789abcdef";
  std::string text = "\\u";
  for (const unsigned shift : {12U, 8U, 4U, 0U})
    text += digits[(code >> shift) & 0xfU];
  return text;
}

// A character that must be escaped: its code, and its length in bytes.
struct special {
  std::uint32_t code;
  std::size_t bytes;
};
std::optional<special> special_at(std::string_view text) {
  const auto byte = [&text](std::size_t i) -> std::uint32_t {
    return i < text.size() ? static_cast<unsigned char>(text[i]) : 0U;
  };
  const std::uint32_t first = byte(0);
  if (first < 0x20U || first == 0x7fU || first == '"' || first == '\\') return special{first, 1};
  if (first == 0xc2U && byte(1) >= 0x80U && byte(1) < 0xa0U) return special{byte(1), 2};
  // The escapes of U+DC80 to U+DCFF stand for single bytes.
  if (first == 0xedU && (byte(1) == 0xb2U || byte(1) == 0xb3U)) return std::nullopt;
  if (first == 0xedU && byte(1) >= 0xa0U && byte(1) < 0xc0U && byte(2) >= 0x80U && byte(2) < 0xc0U)
    return special{0xd000U | ((byte(1) & 0x3fU) << 6U) | (byte(2) & 0x3fU), 3};
  return std::nullopt;
}

class writer {
 public:
  explicit writer(const text_taker& take) : take_(take) {}

  void write(const value& v) {
    const auto visit = [this](const auto* part) {
      if (part == nullptr) return false;
      (*this)(*part);
      return true;
    };
    const bool written = visit(v.as<std::int64_t>()) || visit(v.as<std::string>())
                         || visit(v.as<list>()) || visit(v.as<dictionary>())
                         || visit(v.as<keyword>()) || visit(v.as<bool>()) || visit(v.as<symbol>())
                         || visit(v.as<double>()) || visit(v.as<tagged>());
    if (!written) take_("nil");
  }

 private:
  void operator()(bool b) { take_(b ? "true" : "false"); }
  void operator()(std::int64_t n) {
    std::array<char, 24> digits{};
    const auto* end = std::to_chars(digits.data(), digits.data() + digits.size(), n).ptr;
    take_({digits.data(), end});
  }
  void operator()(double d) {
    std::array<char, 32> digits{};
    const auto* end = std::to_chars(digits.data(), digits.data() + digits.size(), d).ptr;
    const std::string_view text{digits.data(), end};
    take_(text);
    if (text.find_first_of(".en") == std::string_view::npos) take_(".0");
  }
  void operator()(const std::string& text) {
    take_("\"");
    std::size_t plain = 0;  // the start of the text that needs no escape
    for (std::size_t at = 0; at < text.size();) {
      const auto found = special_at(std::string_view{text}.substr(at));
      if (found) {
        take_(std::string_view{text}.substr(plain, at - plain));
        take_(escaped(found->code));
        plain = at + found->bytes;
      }
      at += found ? found->bytes : 1;
    }
    take_(std::string_view{text}.substr(plain));
    take_("\"");
  }
  void operator()(const keyword& k) {
    take_(":");
    take_(k.name);
  }
  void operator()(const symbol& s) { take_(s.name); }
  void operator()(const list& l) {
    take_("[");
    write_all(l.items);
    take_("]");
  }
  void operator()(const dictionary& d) {
    take_(d.is_set ? "#{" : "{");
    const char* between = "";
    for (const auto& [k, v] : d.entries) {
      take_(between);
      write(k);
      if (!d.is_set) {
        take_(" ");
        write(v);
      }
      between = d.is_set ? " " : ", ";
    }
    take_("}");
  }
  void operator()(const tagged& t) {
    take_("#");
    take_(t.tag);
    take_(" ");
    write_all(t.items);
  }
  void write_all(const std::vector<value>& items) {
    for (const value& v : items) {
      if (&v != &items.front()) take_(" ");
      write(v);
    }
  }

  const text_taker& take_;
};

}  // namespace

void write_text(const value& v, const text_taker& take) {
  writer{take}.write(v);
}

std::string to_text(const value& v) {
  std::string text;
  write_text(v, [&text](std::string_view piece) { text += piece; });
  return text;
}

}  // namespace atomix::checker
