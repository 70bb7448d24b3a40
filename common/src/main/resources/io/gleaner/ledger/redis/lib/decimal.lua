-- Whole numbers as decimal text. Indexes and tokens are kept as the text in which they arrived, except where something
-- is computed from them. Tokens and times stay below 2^53, so Lua's numbers hold them exactly.
local Decimal = {}

-- '%d' is a third faster than '%.0f', but uses a C long, which cannot hold a time on 32-bit Redis.
local WHOLE = string.format('%d', 2 ^ 40) == '1099511627776' and '%d' or '%.0f'

function Decimal.of(value)
  -- Flags and attempt numbers mostly have one digit, for which string.char is quicker.
  return value >= 0 and value <= 9 and string.char(48 + value) or string.format(WHOLE, value)
end

function Decimal.max(one, other)
  return tonumber(one) < tonumber(other) and other or one
end

return Decimal
