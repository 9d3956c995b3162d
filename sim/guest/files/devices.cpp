// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/files/devices.hpp"

#include "sim/guest/files/invented_device.hpp"
#include "sim/guest/files/volume.hpp"

#include <algorithm>
#include <utility>

namespace atomix::guest {

namespace {

class device final : public open_file {
 public:
  device(const std::string& path, int flags, std::function<std::string(word)> content)
      : open_file(flags, path), content_(std::move(content)) {}

  [[nodiscard]] file_status status() const override {
    return {S_IFCHR | 0666, 5, number_of_path(path())};
  }
  std::optional<std::string> read(word size) override { return content_(size); }
  std::string read_at(word /*offset*/, word size) override { return content_(size); }
  std::optional<word> write(std::string_view bytes) override { return std::ssize(bytes); }
  word write_at(word /*offset*/, std::string_view bytes) override { return std::ssize(bytes); }
  word seek(word /*offset*/, int /*whence*/) override { return 0; }

 private:
  std::function<std::string(word)> content_;
};

class text_file final : public regular_file {
 public:
  text_file(const std::string& path, std::string text, std::function<std::string()> make)
      : regular_file(O_RDONLY, path), text_(std::move(text)), make_(std::move(make)) {}

  [[nodiscard]] file_status status() const override {
    return {
        S_IFREG | 0444, device_of_invented_file(path()), number_of_path(path()), std::ssize(text_)};
  }
  std::string read_at(word offset, word size) override {
    if (offset == 0 && make_) text_ = make_();
    return text_.substr(std::min(to_size(offset), text_.size()), to_size(size));
  }

 private:
  std::string text_;
  std::function<std::string()> make_;
};

}  // namespace

std::shared_ptr<open_file> make_device(
    const std::string& path, int flags, std::function<std::string(word)> content) {
  return std::make_shared<device>(path, flags, std::move(content));
}

std::shared_ptr<open_file> make_text_file(const std::string& path, std::string text) {
  return std::make_shared<text_file>(path, std::move(text), nullptr);
}

std::shared_ptr<open_file> make_live_file(
    const std::string& path, const std::function<std::string()>& make) {
  return std::make_shared<text_file>(path, make(), make);
}

std::optional<word> line_output::write(std::string_view bytes) {
  constexpr std::size_t longest_line = 16U << 20U;
  for (const char c : bytes) {
    if (c != '\n') line_ += c;
    if (c == '\n' || line_.size() == longest_line) finish_line();
  }
  return std::ssize(bytes);
}

void line_output::finish_line() {
  if (line_.ends_with('\r')) line_.pop_back();
  if (!line_.empty()) on_line_(std::exchange(line_, {}));
}

}  // namespace atomix::guest
