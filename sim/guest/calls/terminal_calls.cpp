// SPDX-License-Identifier: Apache-2.0
// The requests of `ioctl` for pseudoterminals.
#include "sim/guest/calls/call_table.hpp"
#include "sim/guest/kernel/lifecycle.hpp"

#include <absl/strings/str_format.h>

#include <memory>

namespace atomix::guest {

word control_terminal(thread& t, terminal_end& end, unsigned request, word argument) {
  terminal& shared = *end.shared();
  switch (request) {
    case TCGETS:
      t.real->put(argument, shared.modes);
      return 0;
    case TCSETS:
    case TCSETSW:
    case TCSETSF:
      shared.modes = t.real->get<terminal_modes>(argument);
      if (request == TCSETSF) shared.input.clear();
      if ((shared.modes.local & ICANON) == 0 && shared.modes.characters[VTIME] != 0)
        ++t.node.missing_calls["the VTIME of a terminal"];
      return 0;
    case TCFLSH:
      if (argument != TCOFLUSH) end.is_master() ? shared.output.clear() : shared.input.clear();
      return 0;
    case TIOCGWINSZ:
      t.real->put(argument, shared.window);
      return 0;
    case TIOCSWINSZ:
      shared.window = t.real->get<winsize>(argument);
      return 0;
    case TIOCGPTN:
      require(end.is_master(), ENOTTY);
      t.real->put(argument, shared.number);
      return 0;
    case TIOCGPTPEER: {
      require(end.is_master(), EIO);
      const auto flags = static_cast<int>(argument);
      return add_descriptor(
          *t.owner, std::make_shared<terminal_end>(end.shared(), false, flags), flags);
    }
    case TCSBRK:
    case TIOCSPTLCK:
    case TIOCSCTTY:
      return 0;
    default:
      refuse_variant(t, absl::StrFormat("ioctl(%#x) of a terminal", request), ENOTTY);
  }
}

}  // namespace atomix::guest
